using Akka.Smr.Model.Settings;

namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>The objects under one prefix of a bucket or container.</summary>
internal sealed class ObjectStore(BackupUrl folder) : IBackupStore
{
    private readonly string _prefix = folder.Child("").Key;

    public string LocationOf(string name) => folder.Child(name).ToString();

    public IReadOnlyList<string> List(string prefix)
    {
        var (requests, names) = (new ObjectRequests(folder, "list"), new List<string>());
        string? page = null;
        do
        {
            (var keys, page) = requests.Wait((client, token) => client.List(_prefix + prefix, page, token));

            // The vendors' consoles represent a folder as an object with an empty name.
            names.AddRange(keys.Select(key => key[_prefix.Length..]).Where(static name => name.Length > 0));
        }
        while (page is not null);
        names.Sort(StringComparer.Ordinal);
        return names;
    }

    public Stream OpenRead(string name) => Fetch(name, copies: null)();

    public Func<Stream> Fetch(string name, LocalCopies? copies)
    {
        var stored = new StoredObject(new ObjectRequests(folder.Child(name), "read"), copies);
        return () => new ObjectReadStream(stored);
    }

    public async Task<bool> Create(string name, bool overwrite, Func<Stream, Task> write, CancellationToken cancellationToken)
    {
        using var upload = new ObjectUploadStream(new ObjectRequests(folder.Child(name), "write"), cancellationToken);
        try
        {
            await write(upload).ConfigureAwait(false);
            try
            {
                return await upload.Complete(overwrite).ConfigureAwait(false);
            }
            catch (RequestRefusedException) when (!overwrite)
            {
                // Not every service has conditional writes. The listing misses only a writer at the same moment.
                return !List(name).Contains(name) && await upload.Complete(overwrite: true).ConfigureAwait(false);
            }
        }
        finally
        {
            await upload.AbortIfUnfinished().ConfigureAwait(false);
        }
    }

    public void Delete(string name) =>
        new ObjectRequests(folder.Child(name), "delete").Wait((client, token) => client.Delete(_prefix + name, token), bytes: 0);

    public void DeleteUnfinished(string prefix, Func<string, bool> matches)
    {
        var requests = new ObjectRequests(folder, "remove the unfinished uploads in");
        try
        {
            foreach (var (key, upload) in requests.Wait((client, token) => client.ListUploads(_prefix + prefix, token)))
            {
                if (key.IndexOf('/', _prefix.Length) < 0 && matches(key[_prefix.Length..]))
                    requests.Wait((client, token) => client.AbortUpload(key, upload, token), bytes: 0);
            }
        }
        catch (IOException)
        {
            // The service or the credentials may lack these requests. The parts are invisible, and the next call tries again.
        }
    }
}
