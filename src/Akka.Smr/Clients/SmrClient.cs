using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Model.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr;

/// <summary>
/// A thread-safe client for a replicated group. It is equivalent to <c>Ask</c> on the group's <c>IActorRef</c>, but returns failures as
/// values instead of throwing. Every call completes within <c>request-timeout</c> and reports the outcome as far as it is known. Until then
/// the client retries, using a session so that no command is applied twice.
/// <para>
/// This does not cover retries by the caller. If an <c>Ask</c> hits the caller's own timeout, or a call is cancelled, the command may have
/// been applied or may still be. Calling again sends a new command, and <em>both may be applied</em> unless they carry the same idempotency
/// key, or the same session and sequence number; see <see cref="ExecuteWithKey"/>.
/// </para>
/// </summary>
/// <example>
/// <code>
/// var result = await Smr.Get(system).Client("accounts").Execute&lt;Balance&gt;(new Deposit(10));
/// Console.WriteLine(result.IsDone ? $"{result.Value}" : $"{result.Outcome}: {result.Detail}");
/// </code>
/// </example>
public sealed partial class SmrClient
{
    internal SmrClient(string group, IActorRef proxy, ActorSystem system)
        : this(group, new ProxyCalls(proxy, system))
    {
    }

    private SmrClient(string group, ProxyCalls calls) => (Group, Calls, Feed) = (group, calls, new FeedClient(group, calls));

    /// <summary>The group's name.</summary>
    public string Group { get; }

    internal ProxyCalls Calls { get; }

    internal FeedClient Feed { get; }

    internal IActorRef Proxy => Calls.Proxy;

    internal ActorSystem System => Calls.System;

    /// <summary>The initial members, as this node's settings list them.</summary>
    internal IReadOnlyList<MemberAddress> ListedMembers { get; init; } = [];

    /// <summary>The clock drift that this node's settings allow for during a lease.</summary>
    internal TimeSpan LeaseMaxDrift { get; init; }

    /// <summary>The role of the nodes among which Akka.Cluster selects the members: empty for all nodes, and null with a list.</summary>
    internal string? ClusterRole { get; init; }

    /// <summary>
    /// Executes a command once and returns its reply. If the reply is not a <typeparamref name="T"/> or cannot be deserialized on this
    /// node, the outcome is <see cref="SmrOutcome.Unknown"/> with <see cref="UnknownReason.UnreadableReply"/>, and the detail starts with
    /// "It was done".
    /// </summary>
    /// <param name="command">An object of a type that the state machine declares as a command.</param>
    /// <param name="cancellationToken">
    /// Stops waiting, but does not cancel the command. The outcome is then <see cref="SmrOutcome.Unknown"/>.
    /// </param>
    public Task<SmrResult<T>> Execute<T>(object command, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        return Calls.Ask<T>(command, MessageKind.Command, cancellationToken);
    }

    /// <summary>
    /// Executes a command once, however often and through whichever node it is sent with this session and sequence number. Every retry
    /// returns the original result. See <see cref="SmrCommand"/> for the rules of sessions.
    /// </summary>
    /// <param name="command">An object of a type that the state machine declares as a command.</param>
    /// <param name="session">The session's name. It must never be reused for another session.</param>
    /// <param name="sequence">The command's sequence number in the session, starting at 1.</param>
    /// <param name="cancellationToken">
    /// Stops waiting, but does not cancel the command. The outcome is then <see cref="SmrOutcome.Unknown"/>.
    /// </param>
    public Task<SmrResult<T>> Execute<T>(object command, string session, long sequence, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(session);
        return Calls.Ask<T>(new SmrCommand(command, session, sequence), MessageKind.Command, cancellationToken);
    }

    /// <summary>
    /// Executes a command once, however often and through whichever node it is sent with this idempotency key. For
    /// <c>idempotency-key-retention</c>, every retry returns the first reply or failure. A different command with the same key is rejected
    /// with <see cref="SmrRejection.KeyReused"/>.
    /// </summary>
    /// <param name="command">An object of a type that the state machine declares as a command.</param>
    /// <param name="key">Any string that is not empty. All callers of the group share its keys.</param>
    /// <param name="cancellationToken">
    /// Stops waiting, but does not cancel the command. The outcome is then <see cref="SmrOutcome.Unknown"/>.
    /// </param>
    public Task<SmrResult<T>> ExecuteWithKey<T>(object command, string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(key);
        EventDelivery.Of(key)?.Add(Repeatable<T>(command, key));
        return Calls.Ask<T>(new SmrKeyedCommand(command, key), MessageKind.Command, cancellationToken);
    }

    /// <summary>Returns the outcome of the first command with an idempotency key. It is a linearizable read, and runs no handler.</summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Stops waiting. The outcome is then <see cref="SmrOutcome.Unknown"/>.</param>
    public Task<SmrResult<SmrKeyOutcome>> LookUpKey(string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        var lookup = new SmrKeyLookup(key);
        return lookup.Reader is null
            ? Calls.Ask<SmrKeyOutcome>(lookup, MessageKind.Query, cancellationToken)
            : LookUpKeyOfReader(lookup, cancellationToken);
    }

    /// <summary>Runs a query. A query writes nothing, so it is always safe to retry.</summary>
    /// <param name="query">An object of a type that the state machine declares as a query.</param>
    /// <param name="consistency">The required consistency level; null for the group's setting.</param>
    /// <param name="cancellationToken">Stops waiting. The outcome is then <see cref="SmrOutcome.Unknown"/>.</param>
    public Task<SmrResult<T>> Query<T>(object query, ReadConsistency? consistency = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        return Calls.Ask<T>(consistency is { } asked ? new SmrQuery(query, asked) : query, MessageKind.Query, cancellationToken);
    }

    /// <summary>
    /// Runs a query on any state that satisfies a bound, which need not be the latest state. Any replica may answer, the nearest first, and
    /// without contacting the leader where possible.
    /// </summary>
    /// <param name="query">An object of a type that the state machine declares as a query.</param>
    /// <param name="bound">How recent the state must be.</param>
    /// <param name="cancellationToken">Stops waiting. The outcome is then <see cref="SmrOutcome.Unknown"/>.</param>
    [OverloadResolutionPriority(-1)] // Keeps a null or default second argument bound to the overload with a consistency level.
    public Task<SmrResult<T>> Query<T>(object query, ReadBound bound, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        return Calls.Ask<T>(new SmrBoundedQuery(query, bound), MessageKind.Query, cancellationToken);
    }

    /// <summary>
    /// Runs a query on a historical state, for example for an audit. A replica builds a temporary copy of the state machine from a snapshot
    /// and the log after it. That takes as long as a recovery and needs memory for a second state, so a replica runs one such query at a
    /// time. <c>past-entries</c> limits how far back it can go. A query for an older state is rejected with
    /// <see cref="SmrRejection.StateGone"/> and the oldest available index. The call completes within one minute.
    /// </summary>
    /// <param name="query">An object of a type that the state machine declares as a query.</param>
    /// <param name="at">The state to query.</param>
    /// <param name="cancellationToken">Stops waiting. The outcome is then <see cref="SmrOutcome.Unknown"/>.</param>
    [OverloadResolutionPriority(-1)]
    public Task<SmrResult<T>> Query<T>(object query, StateAt at, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(at);
        return Calls.QueryAt<T>(query, at, cancellationToken);
    }

    /// <summary>
    /// Waits until a replica, the nearest first, has applied an entry after the given index. Use it instead of polling with queries. The
    /// entry may be of any kind, including a command that changed nothing, so follow up with a query that uses
    /// <see cref="ReadBound.AtLeast"/>.
    /// </summary>
    /// <param name="index">The <see cref="SmrResult{T}.Index"/> of the last result that the caller has; zero for none.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The replica's applied index. If nothing is applied within a short time, the given index; call again in that case.</returns>
    /// <exception cref="SmrRejectedException">
    /// No replica could serve the request within <c>request-timeout</c>. It is safe to retry.
    /// </exception>
    public async Task<long> WaitForIndexAfter(long index, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        var known = await Calls.LongPoll<IndexKnown>(caller => new IndexRequest(index, caller), cancellationToken).ConfigureAwait(false);

        // This replica may lag behind the one that answered the previous call.
        return Math.Max(known.Index, index);
    }

    /// <summary>
    /// Returns the current status of this node's replica, or of another replica if this node has none. Throws
    /// <see cref="SmrRejectedException"/> if no replica answers.
    /// </summary>
    public async Task<GroupStatus> Status(CancellationToken cancellationToken = default) =>
        (await Calls.AdminQuery<StatusReport>(GetStatus.Instance, cancellationToken).ConfigureAwait(false)).Status;

    /// <summary>
    /// Returns the current status of a member's replica, on any node. Throws <see cref="SmrRejectedException"/> if it does not answer
    /// within <c>request-timeout</c>.
    /// </summary>
    /// <param name="member">One of <see cref="GroupStatus.Members"/>.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    public async Task<GroupStatus> StatusOf(GroupMember member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        return (await Calls.AdminQuery<StatusReport>(GetStatus.Instance, cancellationToken, member.Address).ConfigureAwait(false)).Status;
    }

    /// <summary>
    /// Returns the digest of this node's replica at its applied index. Throws <see cref="SmrRejectedException"/> if no replica answers.
    /// </summary>
    public async Task<StateDigest> Digest(CancellationToken cancellationToken = default) =>
        (await Calls.AdminQuery<DigestAnswer>(GetDigest.Instance, cancellationToken).ConfigureAwait(false)).Digest;

    /// <summary>
    /// Returns up to 1000 of the log entries in an inclusive index range that this node's replica still holds. Throws
    /// <see cref="SmrRejectedException"/> if no replica answers.
    /// </summary>
    public async Task<IReadOnlyList<LogLine>> Log(long from, long to, CancellationToken cancellationToken = default) =>
        (await Calls.AdminQuery<LogDescription>(new GetLog(new LogIndex(from), new LogIndex(to)), cancellationToken)
            .ConfigureAwait(false)).Lines;

    /// <summary>
    /// Transfers leadership to the named member, or to the most suitable member if the name is empty. It also succeeds if that member is
    /// already the leader.
    /// </summary>
    public Task<SmrResult<bool>> TransferLeadership(string to, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(to);
        return Calls.Administer<bool>(new TransferLeadership(to), cancellationToken);
    }

    /// <summary>Makes this node's replica take a snapshot now.</summary>
    public Task<SmrResult<bool>> TakeSnapshot(CancellationToken cancellationToken = default) =>
        Calls.Administer<bool>(DemandSnapshot.Instance, cancellationToken);

    /// <summary>Makes a member's replica, on any node, take a snapshot now.</summary>
    /// <param name="member">One of <see cref="GroupStatus.Members"/>.</param>
    /// <param name="cancellationToken">
    /// Stops waiting, but does not cancel the snapshot. The outcome is then <see cref="SmrOutcome.Unknown"/>.
    /// </param>
    public Task<SmrResult<bool>> TakeSnapshotOn(GroupMember member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Calls.Administer<bool>(DemandSnapshot.Instance, cancellationToken, member.Address);
    }

    /// <summary>
    /// Resumes timers and effects in a group that was restored from a backup. They are suspended until this call, so that the group does
    /// not repeat side effects that the old group has executed or is still executing. It also succeeds if nothing is suspended. It is
    /// rejected if the restore has lost a call of <c>Effects.Execute</c> that a region of this node has applied.
    /// </summary>
    public Task<SmrResult<bool>> ResumeAfterRestore(CancellationToken cancellationToken = default) =>
        ResumeCheck.Of(System).Resume(this, cancellationToken);

    /// <summary>Adds a voting member once it has caught up. Its node must be running and waiting to be added.</summary>
    public Task<SmrResult<bool>> AddMember(string name, string address, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.Add, name, address, force: false, cancellationToken);

    /// <summary>Adds a learner, which receives the log but does not vote or count toward a quorum.</summary>
    public Task<SmrResult<bool>> AddLearner(string name, string address, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.AddLearner, name, address, force: false, cancellationToken);

    /// <summary>
    /// Adds a learner, or demotes the voter of this name. A demotion that leaves no live majority is rejected unless it is forced: see
    /// <see cref="RemoveMember(string, bool, CancellationToken)"/>.
    /// </summary>
    public Task<SmrResult<bool>> AddLearner(string name, string address, bool force, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.AddLearner, name, address, force, cancellationToken);

    /// <summary>
    /// Adds a witness. A witness votes and counts toward a quorum, but keeps no state and never becomes the leader. It lets a group with
    /// two copies of its state survive the failure of any one member. Its node must be running and waiting to be added, with "witness"
    /// after the address in its own entry of <c>members</c>. Such a group tolerates fewer kinds of failure than one with the same number of
    /// full members; see the manual.
    /// </summary>
    public Task<SmrResult<bool>> AddWitness(string name, string address, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.AddWitness, name, address, force: false, cancellationToken);

    /// <summary>
    /// Changes a member's election priority, from 0 to 3. For each step below the highest priority in the group, a member waits an
    /// additional <c>raft.priority-delay</c> before it starts an election. The current leader is not affected; see
    /// <see cref="TransferLeadership"/>.
    /// </summary>
    public Task<SmrResult<bool>> ChangePriority(string name, int priority, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Calls.Administer<bool>(
            new ChangeMembership(MembershipStep.ChangePriority, name, "") { Priority = priority }, cancellationToken);
    }

    /// <summary>Promotes a learner to a voter.</summary>
    public Task<SmrResult<bool>> PromoteMember(string name, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.Promote, name, "", force: false, cancellationToken);

    /// <summary>
    /// Removes a member permanently. Rejected with <see cref="SmrRejection.InvalidChange"/> if the remaining voters have no live majority.
    /// </summary>
    public Task<SmrResult<bool>> RemoveMember(string name, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.Remove, name, "", force: false, cancellationToken);

    /// <summary>Removes a member permanently.</summary>
    /// <param name="name">The member's name.</param>
    /// <param name="force">
    /// Removes the member even if the remaining voters have no live majority. The group then stops until enough of them are back, and the
    /// outcome is usually <see cref="SmrOutcome.Unknown"/>. It does not help a group that has already lost its majority.
    /// </param>
    /// <param name="cancellationToken">Stops waiting, but does not cancel the change.</param>
    public Task<SmrResult<bool>> RemoveMember(string name, bool force, CancellationToken cancellationToken = default) =>
        Change(MembershipStep.Remove, name, "", force, cancellationToken);

    /// <summary>
    /// Enables read leases, changes their parameters or, with null, disables them (§6.4.1). While the leader's lease is valid, queries with
    /// <see cref="ReadConsistency.Lease"/> need no heartbeat round. In return, a lost leader is not replaced until its lease has expired.
    /// Rejected if the parameters fail <see cref="LeaseTerms.AreValid"/>, or if heartbeats could not renew the lease in time.
    /// </summary>
    public Task<SmrResult<bool>> ChangeLease(LeaseTerms? terms, CancellationToken cancellationToken = default) =>
        Calls.Administer<bool>(new ChangeLease(terms), cancellationToken);

    /// <summary>
    /// Changes the number of voters that must store a command. A smaller number makes writes faster, but an election then needs all voters
    /// except <paramref name="size"/> - 1. Rejected in a region, with a witness, while a node runs a version before 1.2.0, and if too few
    /// voters respond for an election.
    /// </summary>
    /// <param name="size">From 2 to a majority of the voters, or zero to return to majorities.</param>
    /// <param name="cancellationToken">Stops waiting, but does not cancel the change.</param>
    public Task<SmrResult<bool>> ChangeCommitQuorum(int size, CancellationToken cancellationToken = default) =>
        Calls.Administer<bool>(new ChangeCommitQuorum(size), cancellationToken);

    /// <summary>
    /// Changes the group's session limits; <see cref="GroupStatus.Sessions"/> reports the active ones. The limits determine which commands
    /// are applied, so all members adopt them at the same log index, regardless of their own settings. Lower limits immediately evict
    /// whatever no longer fits. Rejected for values that <c>akka.smr.group.sessions</c> does not allow, for a lower
    /// <see cref="SessionOptions.MaxNameBytes"/>, and while a member runs a version that cannot read the limits.
    /// </summary>
    public Task<SmrResult<bool>> ChangeSessions(SessionOptions limits, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(limits);
        return Calls.Administer<bool>(new ChangeSessions(limits), cancellationToken);
    }

    private Task<SmrResult<bool>> Change(
        MembershipStep step, string name, string address, bool force, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(address);
        return Calls.Administer<bool>(new ChangeMembership(step, name, address) { Force = force }, cancellationToken);
    }

    /// <summary>Returns a client of another group with the same proxy, which must serve all groups.</summary>
    internal SmrClient For(string group) => new(group, Calls);

    /// <summary>Like <see cref="StatusOf"/>, for a verdict on the group's health.</summary>
    internal async Task<GroupStatus> StatusWithLinksOf(GroupMember member) =>
        (await Calls.AdminQuery<StatusReport>(GetStatus.WithLinks, CancellationToken.None, member.Address).ConfigureAwait(false)).Status;

    /// <summary>Sends a <see cref="DemandSnapshot.PurgeUpTo"/>. The value is a <see cref="FilesPurged"/>.</summary>
    internal Task<SmrResult<object>> PurgeFilesOn(GroupMember member, long upTo, CancellationToken cancellationToken) =>
        Calls.Administer<object>(new DemandSnapshot { PurgeUpTo = new LogIndex(upTo) }, cancellationToken, member.Address);

    private DeliveryRequest Repeatable<T>(object command, string key) => new(
        Group, key, token => LookUpKey(key, token),
        async token => (await ExecuteWithKey<T>(command, key, token).ConfigureAwait(false)).Outcome);

    /// <summary>Below the level, all readers share a key, and a member of version 2.0.0 could not read the reader.</summary>
    private async Task<SmrResult<SmrKeyOutcome>> LookUpKeyOfReader(SmrKeyLookup lookup, CancellationToken cancellationToken)
    {
        var level = await FeatureLevelRead.For(Feature.IssuedKeys, this, cancellationToken).ConfigureAwait(false);
        if (!level.IsDone)
            return new() { Outcome = level.Outcome, Rejection = level.Rejection, Unknown = level.Unknown, Detail = level.Detail };
        var sent = lookup with { NamesReader = level.Value >= Feature.IssuedKeys.Level };
        return await Calls.Ask<SmrKeyOutcome>(sent, MessageKind.Query, cancellationToken).ConfigureAwait(false);
    }
}
