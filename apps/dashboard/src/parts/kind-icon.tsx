import { getOwn } from '@trireme/base';
import {
  Bell,
  Box,
  CalendarClock,
  Copy,
  Database,
  FileText,
  Folder,
  Globe,
  Grid2x2,
  HardDrive,
  type IconNode,
  KeyRound,
  Layers,
  Network,
  Play,
  Route,
  Server,
  Shapes,
} from 'lucide';
import { Icon } from './icon.tsx';

const icons: Readonly<Record<string, IconNode>> = {
  Pod: Box,
  Deployment: Layers,
  ReplicaSet: Copy,
  StatefulSet: Database,
  DaemonSet: Grid2x2,
  Job: Play,
  CronJob: CalendarClock,
  Service: Network,
  Ingress: Globe,
  HTTPRoute: Route,
  ConfigMap: FileText,
  Secret: KeyRound,
  PersistentVolumeClaim: HardDrive,
  PersistentVolume: HardDrive,
  Node: Server,
  Namespace: Folder,
  Event: Bell,
};

export const iconOfKind = (kind: string): IconNode => getOwn(icons, kind) ?? Shapes;

export const KindIcon = ({ kind }: { readonly kind: string }) => <Icon of={iconOfKind(kind)} />;
