using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas.Backups;

/// <summary>
/// Asks the core to keep the entries that a standby or an archive lacks. The core discards them nevertheless when it needs the space.
/// </summary>
internal sealed class LogRetention(IReplicaIncarnation incarnation)
{
    // Twice the longest archive-interval. An archive that was turned off holds nothing back after this time.
    private static readonly TimeSpan ArchiveTimeout = TimeSpan.FromHours(2);

    private readonly Dictionary<uint, LogIndex?> _archives = [];
    private LogIndex? _standby;
    private LogIndex? _retained;

    public void KeepForStandby(LogIndex? after)
    {
        _standby = after;
        Update();
    }

    public void KeepForArchive(uint archive, LogIndex after)
    {
        // A request may be late, or repeat the position from before a copy of the whole state.
        _archives[archive] = LogIndex.Max(after, _archives.GetValueOrDefault(archive) ?? after);
        incarnation.Schedule((this, archive), ArchiveTimeout, () =>
        {
            _archives.Remove(archive);
            Update();
        });
        Update();
    }

    private void Update()
    {
        var retained = _archives.Values.Append(_standby).Where(index => index >= incarnation.Core.LogBase.Index).Min();
        if (retained == _retained)
            return;
        _retained = retained;
        incarnation.Step(Input.Retained(retained));
    }
}
