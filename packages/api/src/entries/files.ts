/** Uploads and downloads the content of files through any client. Runs in browsers. */
export {
  downloadFile,
  fileTooLarge,
  uploadFile,
  type DownloadOptions,
  type UploadOptions,
} from "@lattice/rpc/files";
