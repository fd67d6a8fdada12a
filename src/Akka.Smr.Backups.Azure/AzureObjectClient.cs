using System.Net;
using System.Text;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups.Stores;
using Azure;
using Azure.Identity;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;

namespace Akka.Smr.Backups.Azure;

/// <summary>A container of Azure Blob Storage. An upload is a set of uncommitted blocks, which the service discards after a week.</summary>
internal sealed class AzureObjectClient(BackupUrl url) : IObjectClient
{
    private const string Variable = "AZURE_STORAGE_CONNECTION_STRING";

    private readonly BlobContainerClient _container = Connect(url, Environment.GetEnvironmentVariable(Variable));

    public int? EqualPartBytes => null;

    public async Task<(IEnumerable<string> Keys, string? Next)> List(string prefix, string? page, CancellationToken cancellationToken)
    {
        var listed = await _container.GetBlobsByHierarchyAsync(BlobTraits.None, BlobStates.None, "/", prefix, cancellationToken)
            .AsPages(page).FirstAsync(cancellationToken).ConfigureAwait(false);
        var keys = listed.Values.Where(static item => item.IsBlob).Select(static item => item.Blob.Name);
        return (keys, listed.ContinuationToken is { Length: > 0 } next ? next : null);
    }

    public async Task<ObjectVersion> Read(string key, string? eTag, long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var conditions = eTag is null ? null : new BlobRequestConditions { IfMatch = new ETag(eTag) };
        var options = new BlobDownloadOptions { Range = new(offset, buffer.Length), Conditions = conditions };
        using var response = (await Blob(key).DownloadStreamingAsync(options, cancellationToken).ConfigureAwait(false)).Value;
        var version = ObjectVersion.Of(response.Details.ContentRange, response.Details.ContentLength, response.Details.ETag.ToString("H"));
        await response.Content.ReadExactlyAsync(version.Limit(buffer, offset), cancellationToken).ConfigureAwait(false);
        return version;
    }

    public Task Put(string key, Stream content, bool overwrite, CancellationToken cancellationToken) =>
        Blob(key).UploadAsync(content, new BlobUploadOptions { Conditions = ConditionsFor(overwrite) }, cancellationToken);

    public Task Delete(string key, CancellationToken cancellationToken) =>
        Blob(key).DeleteIfExistsAsync(cancellationToken: cancellationToken);

    // Two writers of a blob share its uncommitted blocks, so each needs its own block ids.
    public Task<string> BeginUpload(string key, CancellationToken cancellationToken) => Task.FromResult(Guid.NewGuid().ToString("N"));

    public async Task<string> PutPart(string key, string upload, int number, Stream content, CancellationToken cancellationToken)
    {
        var block = Convert.ToBase64String(Encoding.ASCII.GetBytes($"{upload}-{number:D6}"));
        await Blob(key).StageBlockAsync(block, content, new BlockBlobStageBlockOptions(), cancellationToken).ConfigureAwait(false);
        return block;
    }

    public Task CompleteUpload(
        string key, string upload, IReadOnlyList<string> parts, bool overwrite, CancellationToken cancellationToken) =>
        Blob(key).CommitBlockListAsync(parts, new CommitBlockListOptions { Conditions = ConditionsFor(overwrite) }, cancellationToken);

    public Task AbortUpload(string key, string upload, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<IEnumerable<(string Key, string Upload)>> ListUploads(string prefix, CancellationToken cancellationToken) =>
        Task.FromResult<IEnumerable<(string, string)>>([]);

    // The later lines of a message quote the response, which can contain a signature.
    public (HttpStatusCode Status, string Text)? ResponseIn(Exception failure) => failure is RequestFailedException { Status: > 0 } error
        ? (StatusOf(error), $"{error.ErrorCode ?? ((HttpStatusCode)error.Status).ToString()}: {error.Message.Split('\r', '\n')[0]}")
        : null;

    private static HttpStatusCode StatusOf(RequestFailedException error) => error.ErrorCode switch
    {
        "BlobAlreadyExists" => HttpStatusCode.PreconditionFailed,
        "BlobArchived" or "BlobBeingRehydrated" => HttpStatusCode.Locked,
        _ => (HttpStatusCode)error.Status,
    };

    /// <summary>Uses the connection string unless the URL names another account. It sends no request.</summary>
    private static BlobContainerClient Connect(BackupUrl url, string? connectionString)
    {
        // The SDK's newest version of the protocol reaches some regions and emulators months after its release.
        var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2024_08_04) { Retry = { MaxRetries = 3 } };
        BlobContainerClient? configured;
        try
        {
            configured = string.IsNullOrEmpty(connectionString) ? null : new BlobContainerClient(connectionString, url.Bucket, options);
        }
        catch (Exception invalid) when (invalid is FormatException or ArgumentException)
        {
            throw new IOException($"{Variable} is not a valid connection string. Copy it from the storage account.");
        }

        if (!url.IsHttps)
            return configured ?? throw new IOException($"{Variable} is not set. Set it, or use the container's https:// URL.");
        var address = new Uri(url.Root);
        return configured?.Uri.Host == address.Host ? configured : new BlobContainerClient(address, new DefaultAzureCredential(), options);
    }

    private static BlobRequestConditions? ConditionsFor(bool overwrite) => overwrite ? null : new() { IfNoneMatch = ETag.All };

    private BlockBlobClient Blob(string key) => _container.GetBlockBlobClient(key);
}
