using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Finds a new member that has lost its storage while it was catching up. The change would wait forever for the lost storage id, so the
/// leader asks each silent learner of a change for its identity.
/// </summary>
internal sealed class LearnerWatch(IReplicaIncarnation incarnation)
{
    private readonly ReplicaContext _host = incarnation.Host;

    private ReplicaTimer Timer => field ??= new(incarnation, AskSilentLearners);

    // A switch-over also replaces the leader, and its caller chooses the storage ids.
    private MembershipIntent? WaitingChange =>
        incarnation.Core is { Role: RoleKind.Leader, Configuration: { IsJoint: false, Intent: { } intent } }
            && intent.Members.Any(member => member.Identity == incarnation.Self)
            ? intent
            : null;

    // In a clone, a learner that has never answered may be a node of the source.
    private IEnumerable<Member> SilentLearners => (WaitingChange?.Members ?? []).Where(member =>
        member.IsVoter && incarnation.Core.Configuration!.Find(member.Identity) is { IsVoter: false }
        && !incarnation.Core.IsLive(member.Identity) && (!_host.MayBeClone || _host.Peers.ObservedAddressOf(member.Identity) is not null));

    /// <summary>Watches for as long as this replica leads a change that waits for its learners.</summary>
    public void Start()
    {
        if (WaitingChange is not null)
            Timer.Start(_host.Settings.Raft.ElectionTimeoutMin);
    }

    /// <summary>Returns the silent learner whose name and address now belong to a hello's new storage; null if there is none.</summary>
    public Member? FindWiped(BootstrapHello hello) => incarnation.Core.Configuration?.Find(hello.Self.Identity) is null
        ? SilentLearners.FirstOrDefault(learner => learner.Id == hello.Self.Id && learner.Address == hello.Self.Address)
        : null;

    private void AskSilentLearners()
    {
        foreach (var learner in SilentLearners)
            _host.Peers.Tell(learner.Identity, new GetIdentity(_host.Settings.Name), _host.Me);
        Start();
    }
}
