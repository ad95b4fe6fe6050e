// This file keeps the archives of this folder out of the module that users download.
module golden
