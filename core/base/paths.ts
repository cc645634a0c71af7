/** Whether a path is the folder itself or lies below it. Both must be normalised. */
export function isInside(file: string, folder: string): boolean {
  return `${file}/`.startsWith(folder.endsWith("/") ? folder : `${folder}/`);
}
