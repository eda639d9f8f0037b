/** No registry has this image. A node builds it from its own program when a pod asks for it. */
export const dashboardImage = 'trireme.local/dashboard:latest';

/** The directory of the program in that image. */
export const dashboardImageRoot = '/trireme';
