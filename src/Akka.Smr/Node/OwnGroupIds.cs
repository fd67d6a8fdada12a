using Akka.Smr.Clients.Backups;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Node;

/// <summary>
/// The ids that groups have in this cluster, as far as a schedule knows them. A clone often inherits the backup directory of its source,
/// and the files of either must not satisfy the schedule of the other.
/// </summary>
internal sealed class OwnGroupIds
{
    // Empty for a group that does not run here. An outdated id costs one backup, which corrects it.
    private readonly Dictionary<string, Guid> _ids = new(StringComparer.Ordinal);

    public bool IsOfOtherCluster(BackupManifest manifest) =>
        manifest.Groups.Any(group => _ids.TryGetValue(group.Name, out var own) && own != IdOf(group));

    /// <summary>Records the ids in a backup that this node has just taken.</summary>
    public void Learn(BackupManifest? own)
    {
        foreach (var group in own?.Groups ?? [])
            _ids[group.Name] = IdOf(group);
    }

    /// <summary>Asks the leader of one of a backup's groups, unless the id of one is known.</summary>
    public async Task AskAbout(BackupManifest manifest, Smr smr, CancellationToken stopped)
    {
        if (manifest.Groups.Any(group => _ids.ContainsKey(group.Name)))
            return;
        try
        {
            if (manifest.Groups.Select(group => smr.FindClient(group.Name)).OfType<SmrClient>().FirstOrDefault() is not { } client)
                _ids[manifest.Groups[0].Name] = Guid.Empty;
            else if ((await BackupSource.Identify(client, null, stopped).ConfigureAwait(false)).Group.Id is var id && id != default)
                _ids[client.Group] = id;
        }
        catch (SmrRejectedException)
        {
            // The group has no leader, or one of version 1.0.0. The next check asks again.
        }
    }

    private static Guid IdOf(ManifestGroup group) => group.ReadHeader().Snapshot.Group.Id;
}
