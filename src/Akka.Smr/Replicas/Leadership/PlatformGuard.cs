using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Receipts;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Leadership;

/// <summary>
/// Keeps a member that lacks time zones or ICU from deciding the outcome of a command that needed them. Its receipt would stop the complete
/// members, and the exception does not tell whether any node knows the name.
/// <list type="bullet">
/// <item>A follower continues. The leader's receipt then confirms the failure or stops this member.</item>
/// <item>A leader asks the voters what they have, and transfers leadership to one that has more. If there is none, or none takes over in
/// time, the failure stands. Until then the leader sends no reply and logs no receipt for it.</item>
/// </list>
/// </summary>
internal sealed class PlatformGuard(
    IReplicaIncarnation incarnation, IActorRef machine, NextLeaderSurvey survey, ReceiptWriter writer, CommandHandler requests)
    : ReplicaComponent
{
    // The other voters have this many election timeouts to take over. The group applies no command meanwhile.
    private const int Patience = 5;

    private readonly ReplicaContext _host = incarnation.Host;

    // The failures that neither a receipt nor this member, as the leader, has confirmed. The state machine may wait for the last one.
    private readonly Queue<CheckPlatform> _undecided = new();
    private bool _isMachineWaiting;

    // The data that each member lacks, by its answer since the last request; null if it cannot take over.
    private readonly Dictionary<string, PlatformData?> _answers = new(StringComparer.Ordinal);
    private TimeSpan _askAgainAt = TimeSpan.MinValue;

    // This outlasts a term, because members that lack different data could otherwise pass leadership back and forth without end.
    private TimeSpan? _giveUpAt;
    private Term _gaveUpIn;
    private Term _announcedIn;
    private TimeSpan _transferEndsAt = TimeSpan.MinValue;

    private ReplicaTimer CheckTimer => field ??= new(incarnation, Check);

    public override void Register(ComponentRoutes routes)
    {
        routes.From<CheckPlatform>(machine, failed =>
        {
            _undecided.Enqueue(failed);
            _isMachineWaiting = true;
            Check();
        });
        survey.StatusReceived += OnStatus;
    }

    public override void OnLeaderKnown() => CheckLater();

    public override void OnLeadershipLost() => CheckLater();

    /// <summary>Handles the state machine's progress.</summary>
    public void OnConfirmed(LogIndex index)
    {
        while (_undecided.TryPeek(out var failed) && failed.At <= index)
        {
            _undecided.Dequeue();
            _giveUpAt = null;
            writer.IsHeld &= _undecided.Count > 0;
        }
    }

    private void CheckLater()
    {
        if (_undecided.Count > 0)
            CheckTimer.Post();
    }

    private void OnStatus(GroupStatus status)
    {
        if (_host.Clock >= _askAgainAt)
            return;

        _answers[status.Node] = status.FaultKind is ReplicaFault.None ? status.MissingPlatformData : null;
        Check();
    }

    private void Check()
    {
        if (_undecided.Count == 0)
            return;
        if (incarnation.Role != RoleKind.Leader)
            Follow();
        else if (MustWait())
            CheckTimer.Start(_host.Settings.Raft.HeartbeatInterval);
        else
            LetFailuresStand();
    }

    private void Follow()
    {
        writer.IsHeld = true;
        if (!_isMachineWaiting)
            return;

        // A former leader would still answer the commands that it has committed. Their proxies must ask the next one.
        requests.ForgetAdmitted();
        incarnation.SendAnswers();
        Resume();
    }

    private void LetFailuresStand()
    {
        _undecided.Clear();
        (_giveUpAt, writer.IsHeld) = (null, false);
        Resume();
        writer.LogWhenDue();
    }

    private void Resume()
    {
        if (_isMachineWaiting)
            machine.Tell(new PlatformChecked(), _host.Me);
        _isMachineWaiting = false;
    }

    /// <summary>Takes the leader's next step. Returns true while another voter may still decide.</summary>
    private bool MustWait()
    {
        var (core, raft) = (incarnation.Core, _host.Settings.Raft);
        if (_host.Clock >= (_giveUpAt ??= _host.Clock + (Patience * raft.ElectionTimeoutMax)))
            _gaveUpIn = core.Term;

        // An operator who accepts this member's results has chosen it to decide.
        if (_gaveUpIn == core.Term || _host.Acceptance is not null || core.Configuration is not { } configuration)
            return _host.Clock < _transferEndsAt;

        var others = Array.FindAll(configuration.Members.ToArray(), member => member.IsVoter && member.Identity != core.Self);
        if (_host.Clock >= _askAgainAt)
            Ask(others);
        foreach (var member in others.OrderByDescending(member => core.MatchOf(member.Identity).Value))
        {
            if (member is { IsIncomingVoter: true, IsWitness: false }
                && _answers.GetValueOrDefault(MemberNames.NameOf(member)) is { } missing
                && _undecided.FirstOrDefault(one => (one.Needed & missing) == PlatformData.None) is { } failed)
            {
                TransferTo(member, failed);
                return true;
            }
        }

        // A leader that is cut off from the others is about to be replaced.
        return _host.Clock < _transferEndsAt || Array.Exists(others, member => !HasAnswered(member) && core.IsLive(member.Identity))
            || !configuration.CanElect(member => member.Identity == core.Self || HasAnswered(member));

        bool HasAnswered(Member member) => _answers.ContainsKey(MemberNames.NameOf(member));
    }

    /// <summary>The answers are reused for an election timeout, so that a series of failures does not wait for each round trip.</summary>
    private void Ask(Member[] voters)
    {
        _answers.Clear();
        _askAgainAt = _host.Clock + _host.Settings.Raft.ElectionTimeoutMin;
        foreach (var member in voters)
            _host.Peers.Tell(member.Identity, GetStatus.Instance, _host.Me);
    }

    /// <summary>Starts a transfer. The core ignores the request while one is in progress.</summary>
    private void TransferTo(Member member, CheckPlatform failed)
    {
        if (_announcedIn != incarnation.Core.Term)
        {
            _announcedIn = incarnation.Core.Term;
            var lacked = failed.Needed & _host.Health.Platform.Missing;
            _host.Announce(
                LogLevel.WarningLevel,
                $"A command has failed on {_host.Settings.NodeName}, which lacks {NodePlatform.NameOf(lacked)}. It transfers leadership to "
                + $"{MemberNames.NameOf(member)}, where the command may succeed. {NodePlatform.RemedyFor(lacked)}",
                $"The failure at entry {failed.At} was: {failed.Failure}");
        }

        // The core accepts no receipt for the earlier commands during the transfer.
        writer.LogNow();
        _transferEndsAt = _host.Clock + _host.Settings.Raft.LeadershipTransferTimeout;
        incarnation.Step(Input.TransferRequested(incarnation.NextNumber(), member.Id));
    }
}
