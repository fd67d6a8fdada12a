using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime;

namespace Akka.Smr;

/// <summary>
/// Values instead of exceptions: the same as asking a group's ref, from any thread. Every call ends within <c>request-timeout</c>
/// with what is known; until then it is sent again as often as it takes, inside a session, so that nothing is done twice.
/// <para>
/// What a caller does to a call is another matter. An <c>Ask</c> of the group's ref that runs into the caller's own time-out, and a
/// call here that is cancelled, say nothing of the command: it may have been done, and may yet be done. To ask again is to send
/// another command, and then <em>both may be done</em>, unless both carry the same session and sequence number: see
/// <see cref="Execute{T}(object, string, long, CancellationToken)"/>.
/// </para>
/// </summary>
public sealed partial class SmrClient
{
    // A proxy that is gone answers no more: nobody is left waiting when the actor system ends.
    private readonly CancellationToken _termination;

    internal SmrClient(string group, IActorRef proxy, ActorSystem system)
    {
        Group = group;
        Proxy = proxy;
        System = system;
        var ended = new CancellationTokenSource();
        _termination = ended.Token;
        _ = system.WhenTerminated.ContinueWith(_ => ended.Cancel(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    /// <summary>The group's name.</summary>
    public string Group { get; }

    internal IActorRef Proxy { get; }

    internal ActorSystem System { get; }

    /// <summary>
    /// Has a command done once, and returns its reply. A reply that is no <typeparamref name="T"/>, or can't be read on this node,
    /// gives <see cref="SmrOutcome.Unknown"/> for <see cref="UnknownReason.UnreadableReply"/>, with a detail that begins with "It was done".
    /// </summary>
    /// <param name="command">An object of a type that the state machine declares as a command.</param>
    /// <param name="cancellationToken">Ends the waiting, not the command: the outcome is <see cref="SmrOutcome.Unknown"/> then.</param>
    public Task<SmrResult<T>> Execute<T>(object command, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        return Ask<T>(command, MessageKind.Command, cancellationToken);
    }

    /// <summary>
    /// Has a command done once, however often and through whichever node it is sent with this session and number: every answer is
    /// the first one. See <see cref="SmrCommand"/> for the rules of sessions.
    /// </summary>
    /// <param name="command">An object of a type that the state machine declares as a command.</param>
    /// <param name="session">The session's name, unique for ever.</param>
    /// <param name="sequence">The command's number in it, from 1.</param>
    /// <param name="cancellationToken">Ends the waiting, not the command: the outcome is <see cref="SmrOutcome.Unknown"/> then.</param>
    public Task<SmrResult<T>> Execute<T>(object command, string session, long sequence, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(session);
        return Ask<T>(new SmrCommand(command, session, sequence), MessageKind.Command, cancellationToken);
    }

    /// <summary>Asks something of the state machine. It writes nothing, and may be asked again at will.</summary>
    /// <param name="query">An object of a type that the state machine declares as a query.</param>
    /// <param name="consistency">How new the state must be; null for the group's setting.</param>
    /// <param name="cancellationToken">Ends the waiting: the outcome is <see cref="SmrOutcome.Unknown"/> then.</param>
    public Task<SmrResult<T>> Query<T>(object query, ReadConsistency? consistency = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        return Ask<T>(consistency is { } asked ? new SmrQuery(query, asked) : query, MessageKind.Query, cancellationToken);
    }

    /// <summary>
    /// Asks something of the state machine that need not be answered by the newest state, but by one that is new enough: of any replica, the
    /// nearest first, and without the leader where it can.
    /// </summary>
    /// <param name="query">An object of a type that the state machine declares as a query.</param>
    /// <param name="bound">How new the state must be.</param>
    /// <param name="cancellationToken">Ends the waiting: the outcome is <see cref="SmrOutcome.Unknown"/> then.</param>
    [OverloadResolutionPriority(-1)] // A null or a default in the second place has always meant no consistency.
    public Task<SmrResult<T>> Query<T>(object query, ReadBound bound, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        return Ask<T>(new SmrBoundedQuery(query, bound), MessageKind.Query, cancellationToken);
    }

    /// <summary>
    /// Asks something of the state as it was, for audits. A replica makes a copy of the state machine for it, from a snapshot and the log
    /// behind it, which takes as long as a start and memory for another state; one at a time. How far back it can go says <c>past-entries</c>;
    /// who asks for more is told from where on states are left (<see cref="SmrRejection.StateGone"/>). The call ends within a minute.
    /// </summary>
    /// <param name="query">An object of a type that the state machine declares as a query.</param>
    /// <param name="at">Which state.</param>
    /// <param name="cancellationToken">Ends the waiting: the outcome is <see cref="SmrOutcome.Unknown"/> then.</param>
    [OverloadResolutionPriority(-1)]
    public Task<SmrResult<T>> Query<T>(object query, StateAt at, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(at);
        var caller = NewCaller<T>(cancellationToken);
        Proxy.Tell(new PastRequest(query, at, caller), ActorRefs.NoSender);
        return caller.Result;
    }

    /// <summary>
    /// Waits for what is new, without asking again and again: returns when a replica, the nearest first, has applied something behind an index. That
    /// may be anything, a command that changes nothing as well: ask what you want to know with <see cref="ReadBound.AtLeast"/> then.
    /// </summary>
    /// <param name="index">The <see cref="SmrResult{T}.Index"/> of what is known already; zero for nothing.</param>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>.</param>
    /// <returns>How far the replica is. If nothing comes for a moment it is the index that was given: wait again.</returns>
    /// <exception cref="SmrRejectedException">No replica could say within <c>request-timeout</c>. It may be asked again.</exception>
    public async Task<long> WaitForNews(long index, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        var known = await News<IndexKnown>(caller => new IndexRequest(index, caller), cancellationToken).ConfigureAwait(false);

        // Another replica than the one before may not have come so far.
        return Math.Max(known.Index, index);
    }

    /// <summary>This node's replica as it is now; on a node without one, that of another. Throws <see cref="SmrRejectedException"/> if none answers.</summary>
    public async Task<GroupStatus> Status(CancellationToken cancellationToken = default) =>
        (await Question<StatusReport>(GetStatus.Instance, cancellationToken).ConfigureAwait(false)).Status;

    /// <summary>The replica of one member as it is now, wherever it runs. Throws <see cref="SmrRejectedException"/> if it does not answer within <c>request-timeout</c>.</summary>
    /// <param name="member">One of <see cref="GroupStatus.Members"/>.</param>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>.</param>
    public async Task<GroupStatus> StatusOf(GroupMember member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        return (await Question<StatusReport>(GetStatus.Instance, cancellationToken, member.Address).ConfigureAwait(false)).Status;
    }

    /// <summary>The digest of this node's replica at its applied index. Throws <see cref="SmrRejectedException"/> if none answers.</summary>
    public async Task<StateDigest> Digest(CancellationToken cancellationToken = default) =>
        (await Question<DigestAnswer>(GetDigest.Instance, cancellationToken).ConfigureAwait(false)).Digest;

    /// <summary>The entries from one index to another, both included, that this node's replica still holds; at most a thousand. Throws <see cref="SmrRejectedException"/> if none answers.</summary>
    public async Task<IReadOnlyList<LogLine>> Log(long from, long to, CancellationToken cancellationToken = default) =>
        (await Question<LogDescription>(new GetLog(new LogIndex(from), new LogIndex(to)), cancellationToken).ConfigureAwait(false)).Lines;

    /// <summary>Has the leader hand over to the member of this name; empty for the one that suits best. Done as well if that member leads already.</summary>
    public Task<SmrResult<bool>> TransferLeadership(string to, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(to);
        return Administer<bool>(new TransferLeadership(to), cancellationToken);
    }

    /// <summary>Has this node's replica take a snapshot now.</summary>
    public Task<SmrResult<bool>> TakeSnapshot(CancellationToken cancellationToken = default) => Administer<bool>(DemandSnapshot.Instance, cancellationToken);

    /// <summary>Has the replica of one member take a snapshot now, wherever it runs.</summary>
    /// <param name="member">One of <see cref="GroupStatus.Members"/>.</param>
    /// <param name="cancellationToken">Ends the waiting, not the snapshot: the outcome is <see cref="SmrOutcome.Unknown"/> then.</param>
    public Task<SmrResult<bool>> TakeSnapshotOn(GroupMember member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Administer<bool>(DemandSnapshot.Instance, cancellationToken, member.Address);
    }

    /// <summary>
    /// Writes a backup of the whole group into a file: its state with all sessions, timers and calls, and the log that this replica holds, so that earlier
    /// indexes can be restored, too. Every command that was acknowledged before belongs to it; only in a group that has no leader for
    /// <c>request-timeout</c> it is the replica's whole log, including entries that may not have been committed.
    /// It is read from this node's replica, or from any, while the group works. A new group is
    /// founded from it by <c>restore-from</c>.
    /// </summary>
    /// <param name="file">The file. It appears when it is whole, and is flushed to the disk; one that is there is replaced.</param>
    /// <param name="cancellationToken">Ends the reading by an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The last index that belongs to the backup.</returns>
    /// <exception cref="SmrRejectedException">No replica could give it.</exception>
    /// <exception cref="IOException">The file can't be written.</exception>
    public Task<long> Backup(string file, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(file);
        return BackupWriter.Write(file, (place, at) => Question<BackupPart>(new ReadBackup(place), cancellationToken, at), cancellationToken);
    }

    /// <summary>
    /// Lets timers, and calls to the outside, go on in a group that was restored from a backup. Until then they rest, so that nothing is done in the
    /// world that the old group has done, or does. Done as well where nothing rests.
    /// </summary>
    public Task<SmrResult<bool>> ReleaseRestored(CancellationToken cancellationToken = default) => Administer<bool>(ResumeScheduledWork.Instance, cancellationToken);

    /// <summary>Adds a member that counts, after it has caught up. It must run, and wait to be added.</summary>
    public Task<SmrResult<bool>> AddMember(string name, string address, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.Add, name, address, force: false, cancellationToken);

    /// <summary>Adds a member that receives the log and does not count.</summary>
    public Task<SmrResult<bool>> AddLearner(string name, string address, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.AddLearner, name, address, force: false, cancellationToken);

    /// <summary>
    /// Adds a learner, or demotes the voter of this name. A demotion that leaves no live majority is rejected unless it is forced: see
    /// <see cref="RemoveMember(string, bool, CancellationToken)"/>.
    /// </summary>
    public Task<SmrResult<bool>> AddLearner(string name, string address, bool force, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.AddLearner, name, address, force, cancellationToken);

    /// <summary>
    /// Adds a witness: it votes and counts, so that a group with two copies of its state survives the failure of any one member, and keeps
    /// no state itself; it never leads. Its node must run, wait to be added, and have "witness" behind the address in its own line of
    /// <c>members</c>. What such a group survives is less than with as many full members: see the README.
    /// </summary>
    public Task<SmrResult<bool>> AddWitness(string name, string address, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.AddWitness, name, address, force: false, cancellationToken);

    /// <summary>
    /// Changes a member's priority, from 0 to 3. For each step below the highest in the group a member waits <c>raft.priority-delay</c>
    /// longer before it stands for election. Who leads goes on leading: see <see cref="TransferLeadership"/>.
    /// </summary>
    public Task<SmrResult<bool>> ChangePriority(string name, int priority, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Administer<bool>(new ChangeMembership(MembershipStep.ChangePriority, name, "") { Priority = priority }, cancellationToken);
    }

    /// <summary>Makes a learner count.</summary>
    public Task<SmrResult<bool>> PromoteMember(string name, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.Promote, name, "", force: false, cancellationToken);

    /// <summary>
    /// Takes a member out for ever. Rejected with <see cref="SmrRejection.InvalidChange"/> if the remaining voters have no live majority.
    /// </summary>
    public Task<SmrResult<bool>> RemoveMember(string name, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.Remove, name, "", force: false, cancellationToken);

    /// <summary>Takes a member out for ever.</summary>
    /// <param name="name">The member's name.</param>
    /// <param name="force">
    /// Removes the member even if the remaining voters have no live majority. The group then stops until enough of them are back, and the
    /// outcome is usually <see cref="SmrOutcome.Unknown"/>. It does not help a group that has already lost its majority.
    /// </param>
    /// <param name="cancellationToken">Ends the waiting, not the change.</param>
    public Task<SmrResult<bool>> RemoveMember(string name, bool force, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.Remove, name, "", force, cancellationToken);

    /// <summary>
    /// Has the group agree on leases for reads, on other terms of them, or, with null, on none (§6.4.1). From then on queries of
    /// <see cref="ReadConsistency.Lease"/> need no round while the leader's lease holds, and a leader that is lost is replaced no sooner
    /// than a lease ends. Rejected for terms that <see cref="LeaseTerms.AreValid"/> denies or that a heartbeat could not renew in time.
    /// </summary>
    public Task<SmrResult<bool>> ChangeLease(LeaseTerms? terms, CancellationToken cancellationToken = default) =>
        Administer<bool>(new ChangeLease(terms), cancellationToken);

    /// <summary>
    /// Has the group agree on other limits of sessions; <see cref="GroupStatus.Sessions"/> says which are in force. They decide what is
    /// applied, so that all members keep to them from the same place in the log on, whatever their own settings say. Narrower ones forget
    /// at once what they have no room for. Rejected for what <c>akka.smr.group.sessions</c> does not allow, for a shorter
    /// <see cref="SessionOptions.MaxNameBytes"/>, and while a member runs a version that can't read them.
    /// </summary>
    public Task<SmrResult<bool>> ChangeSessions(SessionOptions limits, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(limits);
        return Administer<bool>(new ChangeSessions(limits), cancellationToken);
    }

    private Task<SmrResult<bool>> Change(
        MembershipStep step, string name, string address, bool force, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(address);
        return Administer<bool>(new ChangeMembership(step, name, address) { Force = force }, cancellationToken);
    }

    internal TaskRequestCompletion<T> NewCaller<T>(CancellationToken cancellationToken)
    {
        var caller = new TaskRequestCompletion<T>(Continuations.In(System));
        caller.StopWaitingWith(cancellationToken, _termination);
        return caller;
    }

    private Task<SmrResult<T>> Ask<T>(object message, MessageKind intent, CancellationToken cancellationToken)
    {
        var caller = NewCaller<T>(cancellationToken);
        Proxy.Tell(new ClientRequest(message, intent, caller), ActorRefs.NoSender);
        return caller.Result;
    }

    private Task<SmrResult<T>> Administer<T>(ISmrMessage message, CancellationToken cancellationToken, string? at = null)
    {
        var caller = NewCaller<T>(cancellationToken);
        Proxy.Tell(new AdministrationRequest(message, caller) { At = at }, ActorRefs.NoSender);
        return caller.Result;
    }

    private async Task<T> Question<T>(ISmrMessage message, CancellationToken cancellationToken, string? at = null)
    {
        var result = await Administer<T>(message, cancellationToken, at).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (result.IsDone)
            return result.Value!;

        // Whoever makes a backup goes on without a leader, if need be.
        var reason = message is ReadBackup && result.Outcome == SmrOutcome.Rejected ? result.Rejection : SmrRejection.Unavailable;
        throw new SmrRejectedException(reason, result.Detail ?? "");
    }
}
