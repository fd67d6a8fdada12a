using Akka.Event;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Replicas.Moves;

/// <summary>Makes each leader create the founding marker if it is missing, as after a restore or the update that opts in.</summary>
internal sealed class MarkerKeeper(IReplicaIncarnation incarnation) : ReplicaComponent
{
    // An object store answers only the second attempt.
    private const int WarnAfterAttempts = 5;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly FoundingMarker _marker = new(incarnation.Host.Settings, backupId: null);
    private int _attempts;

    private ReplicaTimer CreateTimer => field ??= new(incarnation, Create);

    public override void OnLeaderReady() => CreateTimer.Post();

    public override void OnLeadershipLost() => CreateTimer.Cancel();

    private void Create()
    {
        try
        {
            _marker.Claim($"the running group {incarnation.Core.Group}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            CreateTimer.Start(RetryInterval);
            if (++_attempts == WarnAfterAttempts)
            {
                _host.Log.Warning(
                    "Group {0}: cannot check or create the founding marker in \"{1}\", and keeps trying: {2} Without the marker, nodes "
                    + "with empty folders would start an empty group after a total loss.",
                    _host.Settings.Name, _host.Settings.Backup.MarkerDirectory, failure.Message);
            }
        }
    }
}
