using Akka.Actor;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Node.Backups;

/// <summary>
/// Finds out which files of a schedule this cluster has written. A clone often inherits the backup directory of its source, and the files
/// of either must not satisfy the schedule of the other. One group decides, because a clone elects its own leader in each.
/// </summary>
internal sealed class BackupWriters(ActorSystem system, CancellationToken stopped)
{
    private readonly Dictionary<string, bool> _isOwn = new(StringComparer.Ordinal);

    // The earliest observation of each group's current term.
    private readonly Dictionary<string, LogEnd> _terms = new(StringComparer.Ordinal);

    public bool IsForeign(string file) => !_isOwn.GetValueOrDefault(file, true);

    public void OnWritten(string file) => _isOwn[file] = true;

    public void ForgetAllBut(IEnumerable<string> files) => _isOwn.Keys.Except(files).ToList().ForEach(file => _isOwn.Remove(file));

    /// <summary>Compares a file with a leader's log, unless its writer is known.</summary>
    public async Task Identify(string file, BackupManifest manifest)
    {
        try
        {
            if (!_isOwn.ContainsKey(file))
                _isOwn[file] = await IsInLog(manifest).ConfigureAwait(false);
        }
        catch (SmrRejectedException)
        {
            // The group has no leader. The next check asks again.
        }
    }

    private async Task<bool> IsInLog(BackupManifest manifest)
    {
        if (await FindClient(manifest).ConfigureAwait(false) is not { } client)
            return false;
        var reply = await BackupSource.Identify(client, segment: null, stopped).ConfigureAwait(false);
        var last = new EntryId(new LogIndex(reply.Index), new Term(reply.Token));
        var current = new LogEnd(reply.Group, last, LogAncestry.Read(reply.Ancestry), system.Scheduler.Now.UtcTicks);
        if (_terms.GetValueOrDefault(client.Group)?.Last.Term != last.Term)
            _terms[client.Group] = current;
        var saved = manifest.Groups.First(group => group.Name == client.Group).ReadEnd();
        return saved.IsPrefixOf(current) && !saved.Outlasts(_terms[client.Group]);
    }

    /// <summary>Returns null if this cluster runs none of a backup's groups.</summary>
    private async Task<SmrClient?> FindClient(BackupManifest manifest)
    {
        var (smr, names) = (Smr.Get(system), manifest.Groups.Select(static group => group.Name).ToList());
        if (names.Intersect(smr.GroupsOutsideRegions).FirstOrDefault() is { } name)
            return smr.Client(name);
        if (names.Select(manifest.RegionOf).OfType<string>().FirstOrDefault(smr.BackupRegions.ContainsKey) is not { } region)
            return null;
        var scope = await smr.BackupRegions[region].Describe(stopped).ConfigureAwait(false);
        return scope.Shards.FirstOrDefault(shard => names.Contains(shard.Group));
    }
}
