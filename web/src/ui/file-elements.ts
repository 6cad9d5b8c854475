// The elements that show a file of the server. The page has a cookie, so they are plain; those of the widget sign their URLs.

export const FileImage = "img";
export const FileLink = "a";
export const FileAudio = "audio";
export const FileVideo = "video";
