import { useEffect, useRef, useState } from 'preact/hooks';

/** Above this speed, a row is in sight for less than a tenth of a second. */
const mostReadableRowsPerFrame = 5;
const framesUntilRest = 3;

interface Scroll {
  /** The index of the first row in sight. */
  readonly top: number;
  /** The rows pass too fast to be read. A single jump does not count. */
  readonly isRacing: boolean;
}

/** The position of a list, and the function that reports a new `top`. */
export function useScroll(): [Scroll, (top: number) => void] {
  const [scroll, setScroll] = useState<Scroll>({ top: 0, isRacing: false });
  const motion = useRef({ top: 0, framesLeft: 0, request: 0 }).current;
  useEffect(() => () => cancelAnimationFrame(motion.request), []);
  const show = (isRacing: boolean): void =>
    setScroll((shown) =>
      shown.top === motion.top && shown.isRacing === isRacing ? shown : { top: motion.top, isRacing },
    );
  const countFrame = (): void => {
    if (--motion.framesLeft > 0) motion.request = requestAnimationFrame(countFrame);
    else show(false);
  };
  const scrollTo = (top: number): void => {
    const [wasMoving, distance] = [motion.framesLeft > 0, Math.abs(top - motion.top)];
    if (!wasMoving) motion.request = requestAnimationFrame(countFrame);
    Object.assign(motion, { top, framesLeft: framesUntilRest });
    show(wasMoving && distance > mostReadableRowsPerFrame);
  };
  return [scroll, scrollTo];
}
