using System.Net;

namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>
/// The requests to one bucket or container. A package implements them with its vendor's SDK, which also retries them. The implementation is
/// thread-safe, has a constructor that takes a <see cref="Model.Settings.BackupUrl"/>, and lives as long as the process.
/// </summary>
internal interface IObjectClient
{
    /// <summary>The size of all parts of an upload but the last; null if the service accepts parts of different sizes.</summary>
    int? EqualPartBytes { get; }

    /// <summary>Lists the keys with a prefix and no slash after it. The token of the first page, and after the last, is null.</summary>
    Task<(IEnumerable<string> Keys, string? Next)> List(string prefix, string? page, CancellationToken cancellationToken);

    /// <summary>Fills a buffer, up to the end of the object. Given an entity tag, it fails if the object no longer has that.</summary>
    Task<ObjectVersion> Read(string key, string? eTag, long offset, Memory<byte> buffer, CancellationToken cancellationToken);

    Task Put(string key, Stream content, bool overwrite, CancellationToken cancellationToken);

    Task Delete(string key, CancellationToken cancellationToken);

    /// <summary>Starts an upload in parts, which is invisible until it is completed, and returns its id.</summary>
    Task<string> BeginUpload(string key, CancellationToken cancellationToken);

    /// <summary>Uploads a part and returns its tag. Numbers start at 1.</summary>
    Task<string> PutPart(string key, string upload, int number, Stream content, CancellationToken cancellationToken);

    Task CompleteUpload(string key, string upload, IReadOnlyList<string> parts, bool overwrite, CancellationToken cancellationToken);

    Task AbortUpload(string key, string upload, CancellationToken cancellationToken);

    /// <summary>Lists the first unfinished uploads that the service does not discard by itself.</summary>
    Task<IEnumerable<(string Key, string Upload)>> ListUploads(string prefix, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the service's response in a failure, with a text that holds no credentials; null if it has not responded. An object that
    /// must not be overwritten has the status 412, and one in cold storage 423.
    /// </summary>
    (HttpStatusCode Status, string Text)? ResponseIn(Exception failure);
}
