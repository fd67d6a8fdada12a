using Akka.Event;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Replicas.Backups;

/// <summary>
/// Writes the founding marker once the group has a leader, and then with each <c>backup.interval</c>, at least daily. Every replica does
/// so, because each node may have a directory of its own. The replica never waits for the directory.
/// </summary>
internal sealed class MarkerKeeper(IReplicaIncarnation incarnation) : ReplicaComponent
{
    // Replicas that share a folder exclude each other for a moment.
    private const int WarnAfterFailures = 5;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MinInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromDays(1);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly FoundingMarker _marker = new(incarnation.Host.Settings, incarnation.Host.LocalSite, backupId: null);
    private Task<bool>? _write;
    private bool _hasStarted;
    private int _failures;

    private ReplicaTimer Timer => field ??= new(incarnation, Continue);

    private TimeSpan Interval => new(Math.Clamp(_host.Settings.Backup.Interval.Ticks, MinInterval.Ticks, MaxInterval.Ticks));

    // Before the first election, the founder may not have stored its bootstrap. After a crash it could then not repeat that.
    public override void OnLeaderKnown()
    {
        if (_hasStarted || !_host.Site.TakesCommands)
            return;
        _hasStarted = true;
        Continue();
    }

    private void Continue()
    {
        var founder = $"the running group {incarnation.Core.Group}";
        if (_write is not { IsCompleted: true } ended)
        {
            _write ??= _marker.InBackground(_host.Context.System, () => _marker.Renew(founder));
            Timer.Start(CheckInterval);
            return;
        }

        _write = null;
        _failures = ended.IsFaulted ? _failures + 1 : 0;
        Timer.Start(_failures == 0 ? Interval : _failures < WarnAfterFailures ? _failures * CheckInterval : MinInterval);
        if (ended.Exception?.InnerException is { } failure && _failures == WarnAfterFailures)
        {
            _host.Log.Warning(
                "Group {0}: cannot write the founding marker in \"{1}\", and keeps trying: {2} Without the marker, nodes with empty "
                + "storage would start an empty group after a total loss.",
                _host.Settings.Name, _host.Settings.Backup.MarkerDirectory, failure.Message);
        }
    }
}
