/** Reads S3 from requests of HTTP/1, whoever serves them. */
export { eventsOf, hasXmlResult, listsInXml } from './events.ts';
export { isSignedForS3, type S3Request, s3RequestIn } from './request.ts';
