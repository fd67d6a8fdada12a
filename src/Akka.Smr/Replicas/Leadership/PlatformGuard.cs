using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Leadership;

/// <summary>
/// Keeps a member that lacks time zones or ICU from deciding the outcome of a command that needed them. Its receipt would stop the complete
/// members. The exception does not tell whether any node knows the name, so this member asks the other voters what they have.
/// <list type="bullet">
/// <item>If none has more, the failure stands.</item>
/// <item>Otherwise a follower continues, and the leader's receipt confirms the failure or stops this member. A leader restarts without
/// having reported the failure, and so becomes such a follower.</item>
/// </list>
/// </summary>
internal sealed class PlatformGuard(IReplicaIncarnation incarnation, IActorRef machine, SuccessorSurvey survey) : ReplicaComponent
{
    // The answers are reused for this long, so that a series of failures waits only once for a member that is down.
    private static readonly TimeSpan AnswerLifetime = TimeSpan.FromSeconds(10);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly HashSet<string> _awaited = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, PlatformData> _missingOn = new(StringComparer.Ordinal);
    private TimeSpan _validUntil = TimeSpan.MinValue;
    private CheckPlatform? _asked;

    // The last failure that another voter may not have, until a receipt confirms it.
    private (CheckPlatform Failed, string Voter)? _doubted;

    private ReplicaTimer AnswerTimer => field ??= new(incarnation, EndSurvey);

    private ReplicaTimer LeadershipTimer => field ??= new(incarnation, StopIfLeading);

    public override void Register(ComponentRoutes routes)
    {
        routes.From<CheckPlatform>(machine, OnCheck);
        survey.StatusReceived += OnStatus;
    }

    public override void OnLeaderKnown()
    {
        if (_doubted is not null)
            LeadershipTimer.Post();
    }

    /// <summary>Handles the state machine's progress.</summary>
    public void OnConfirmed(LogIndex index)
    {
        if (_doubted?.Failed.At <= index)
            _doubted = null;
    }

    private void OnCheck(CheckPlatform check)
    {
        _asked = check;

        // A copy logs no receipts.
        if (incarnation.IsCopy || _host.Clock < _validUntil)
        {
            Decide();
            return;
        }

        _missingOn.Clear();
        foreach (var member in incarnation.Core.Configuration?.Members.ToArray() ?? [])
        {
            if (member is not { IsVoter: true, IsWitness: false } || member.Identity == incarnation.Self)
                continue;
            _awaited.Add(MemberNames.NameOf(member));
            _host.Peers.Tell(member.Identity, GetStatus.Instance, _host.Me);
        }

        if (_awaited.Count == 0)
            EndSurvey();
        else
            AnswerTimer.Start(_host.Settings.Raft.ElectionTimeoutMin);
    }

    private void OnStatus(GroupStatus status)
    {
        if (!_awaited.Remove(status.Node))
            return;

        // A member that has stopped cannot take over. One of version 1.2.0 does not say what it lacks, and may have everything.
        if (status.FaultKind is ReplicaFault.None or ReplicaFault.HandlerStuck)
            _missingOn[status.Node] = status.MissingPlatformData ?? PlatformData.None;
        if (_awaited.Count == 0)
            EndSurvey();
    }

    private void EndSurvey()
    {
        AnswerTimer.Cancel();
        _awaited.Clear();
        _validUntil = _host.Clock + AnswerLifetime;
        Decide();
    }

    private void Decide()
    {
        if (_asked is not { } check)
            return;
        _asked = null;
        if (_missingOn.FirstOrDefault(voter => (voter.Value & check.Needed) == PlatformData.None).Key is { } complete)
            _doubted = (check, complete);
        StopIfLeading();
        if (!incarnation.HasEnded)
            machine.Tell(new PlatformChecked(), _host.Me);
    }

    private void StopIfLeading()
    {
        if (_doubted is not var (failed, voter) || incarnation.Role != RoleKind.Leader)
            return;
        var lacked = failed.Needed & _host.Health.Platform.Missing;
        incarnation.End(
            ReplicaFault.MachineFailed,
            $"The command at entry {failed.At} has failed on this node, which lacks {NodePlatform.NameOf(lacked)}, but may succeed on "
            + $"{voter}. The replica restarts, so that another leader decides. {NodePlatform.RemedyFor(lacked)} The failure was: "
            + failed.Failure);
    }
}
