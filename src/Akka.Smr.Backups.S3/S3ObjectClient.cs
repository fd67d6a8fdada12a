using System.Globalization;
using System.Net;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups.Stores;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Akka.Smr.Backups.S3;

/// <summary>A bucket of Amazon S3 or a compatible service. The SDK finds the credentials, and any setting that the URL lacks.</summary>
internal sealed class S3ObjectClient(BackupUrl url) : IObjectClient, IDisposable
{
    // Cloudflare R2 refuses to complete an upload whose parts differ in size. This size allows objects of 312 GiB.
    private const string R2Domain = ".r2.cloudflarestorage.com";
    private const int R2PartBytes = 32 << 20;

    private readonly AmazonS3Client _s3 = new(ConfigOf(url));

    public int? EqualPartBytes => url.Option("part-mib") is { } size ? int.Parse(size, CultureInfo.InvariantCulture) << 20
        : _s3.Config.ServiceURL?.Contains(R2Domain, StringComparison.OrdinalIgnoreCase) == true ? R2PartBytes
        : null;

    public async Task<(IEnumerable<string> Keys, string? Next)> List(string prefix, string? page, CancellationToken cancellationToken)
    {
        var request = new ListObjectsV2Request { BucketName = url.Bucket, Prefix = prefix, Delimiter = "/", ContinuationToken = page };
        var listed = await _s3.ListObjectsV2Async(request, cancellationToken).ConfigureAwait(false);
        return ((listed.S3Objects ?? []).Select(static item => item.Key), listed.IsTruncated == true ? listed.NextContinuationToken : null);
    }

    public async Task<ObjectVersion> Read(string key, string? eTag, long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var range = new ByteRange(offset, offset + buffer.Length - 1);
        var request = new GetObjectRequest { BucketName = url.Bucket, Key = key, EtagToMatch = eTag, ByteRange = range };
        using var response = await _s3.GetObjectAsync(request, cancellationToken).ConfigureAwait(false);
        var version = ObjectVersion.Of(response.ContentRange, response.ContentLength, response.ETag);
        await response.ResponseStream.ReadExactlyAsync(version.Limit(buffer, offset), cancellationToken).ConfigureAwait(false);
        return version;
    }

    public Task Put(string key, Stream content, bool overwrite, CancellationToken cancellationToken) => _s3.PutObjectAsync(
        new PutObjectRequest
        {
            BucketName = url.Bucket,
            Key = key,
            MD5Digest = ChecksumOf(content),
            InputStream = content,
            UseChunkEncoding = false,
            IfNoneMatch = overwrite ? null : "*",
        },
        cancellationToken);

    public Task Delete(string key, CancellationToken cancellationToken) => _s3.DeleteObjectAsync(url.Bucket, key, cancellationToken);

    public async Task<string> BeginUpload(string key, CancellationToken cancellationToken) =>
        (await _s3.InitiateMultipartUploadAsync(url.Bucket, key, cancellationToken).ConfigureAwait(false)).UploadId;

    public async Task<string> PutPart(string key, string upload, int number, Stream content, CancellationToken cancellationToken)
    {
        var request = new UploadPartRequest
        {
            BucketName = url.Bucket,
            Key = key,
            UploadId = upload,
            PartNumber = number,
            MD5Digest = ChecksumOf(content),
            InputStream = content,
            UseChunkEncoding = false,
        };
        return (await _s3.UploadPartAsync(request, cancellationToken).ConfigureAwait(false)).ETag;
    }

    public Task CompleteUpload(string key, string upload, IReadOnlyList<string> parts, bool overwrite, CancellationToken cancellationToken)
    {
        var request = new CompleteMultipartUploadRequest
        {
            BucketName = url.Bucket,
            Key = key,
            UploadId = upload,
            PartETags = [.. parts.Select(static (tag, index) => new PartETag(index + 1, tag))],
            IfNoneMatch = overwrite ? null : "*",
        };
        return _s3.CompleteMultipartUploadAsync(request, cancellationToken);
    }

    public Task AbortUpload(string key, string upload, CancellationToken cancellationToken) =>
        _s3.AbortMultipartUploadAsync(url.Bucket, key, upload, cancellationToken);

    public async Task<IEnumerable<(string Key, string Upload)>> ListUploads(string prefix, CancellationToken cancellationToken)
    {
        var listed = await _s3.ListMultipartUploadsAsync(url.Bucket, prefix, cancellationToken).ConfigureAwait(false);
        return (listed.MultipartUploads ?? []).Select(static upload => (upload.Key, upload.UploadId));
    }

    // If a response has no body, the SDK describes that instead of the error.
    public (HttpStatusCode Status, string Text)? ResponseIn(Exception failure) => failure is AmazonS3Exception { StatusCode: > 0 } error
        ? (error.ErrorCode == "InvalidObjectState" ? HttpStatusCode.Locked : error.StatusCode,
            error.ErrorCode == error.StatusCode.ToString() ? error.ErrorCode : $"{error.ErrorCode}: {error.Message}")
        : null;

    public void Dispose() => _s3.Dispose();

    // A bucket with Object Lock requires a checksum, and this is the one that all compatible services know.
    private static string ChecksumOf(Stream content) => Amazon.Util.AWSSDKUtils.GenerateMD5ChecksumForStream(content);

    private static AmazonS3Config ConfigOf(BackupUrl url)
    {
        var config = new AmazonS3Config
        {
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        var region = url.Option("region");
        if ((url.Option("endpoint") ?? config.ServiceURL) is { Length: > 0 } endpoint)
        {
            // Other services rarely have a host name for each bucket.
            (config.ServiceURL, config.ForcePathStyle) = (endpoint, true);
            config.AuthenticationRegion = region ?? Environment.GetEnvironmentVariable("AWS_REGION") ?? RegionEndpoint.USEast1.SystemName;
        }
        else if (region is not null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }

        return config;
    }
}
