using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Shared.Listeners;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Members;

/// <summary>Describes the store's group in etcd's terms: the responding member, the leader and the term.</summary>
/// <param name="group">The group.</param>
/// <param name="cluster">A name that distinguishes the group from all others that a client may know.</param>
/// <param name="isStandby">Returns true while this node has only a copy of the group.</param>
internal sealed class GroupMembers(SmrClient group, string cluster, Func<bool> isStandby)
{
    public const string Advertiser = "smr-etcd";

    /// <summary>
    /// The interval at which the cached status is refreshed. Every response carries the term, which is not read each time.
    /// </summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The number of consecutive checks without a leader after which a stream that requires one ends. It is enough to survive an election.
    /// </summary>
    private const int MaxLeaderlessChecks = 3;

    private const int LeaderValidityMs = 100;
    private const int JoinTimeoutMs = 60_000;

    private readonly long _joinDeadline = Environment.TickCount64 + JoinTimeoutMs;
    private readonly StandbyLag _standby = new(Smr.Get(group.System), group.Group);
    private volatile bool _hasJoined;
    private GroupStatus? _last;
    private ulong _memberId;
    private long _readAt;
    private int _isReading;

    public SmrClient Group => group;

    public ulong ClusterId { get; } = IdOf(cluster);

    /// <summary>Derives a member's id from its name, so every node computes the same id.</summary>
    public ulong IdOfMember(string name) => IdOf($"{cluster}/{name}");

    /// <summary>
    /// Reads the current status of this node's replica, or of another node's. Throws <see cref="SmrRejectedException"/> if none answers.
    /// </summary>
    public async Task<GroupStatus> Read(CancellationToken cancellationToken)
    {
        var status = await group.Status(cancellationToken).ConfigureAwait(false);
        Volatile.Write(ref _readAt, Environment.TickCount64);
        Volatile.Write(ref _memberId, IdOfMember(status.Node));
        Volatile.Write(ref _last, status);
        if (status.Leader is { Length: > 0 })
            _hasJoined = true;
        return status;
    }

    /// <summary>Adds the cluster id, member id and term to a response header. The revision is unchanged.</summary>
    public async ValueTask<ResponseHeader> CompleteHeader(ResponseHeader? header)
    {
        if (Volatile.Read(ref _last) is null)
            await Refresh().ConfigureAwait(false);
        else if (Environment.TickCount64 - Volatile.Read(ref _readAt) > RefreshInterval.TotalMilliseconds
            && Interlocked.Exchange(ref _isReading, 1) == 0)
            _ = Refresh();
        header ??= new ResponseHeader();
        header.ClusterId = ClusterId;
        if (Volatile.Read(ref _last) is { } status)
            (header.MemberId, header.RaftTerm) = (Volatile.Read(ref _memberId), (ulong)status.Term);
        return header;
    }

    /// <summary>Returns a member's etcd client URL; null if it has no server or does not reply.</summary>
    public Task<string?> ClientUrlOf(GroupMember member, CancellationToken cancellationToken) =>
        ClientUrlAdvertiser.Read(group.System, Advertiser, member.Address, cancellationToken);

    /// <summary>
    /// Throws once this node has known no leader for a few seconds, so that a client that requires a leader switches to another node.
    /// </summary>
    public async Task FailWhenLeaderless(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(RefreshInterval);
        var leaderless = 0;
        while (leaderless < MaxLeaderlessChecks)
        {
            await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false);
            leaderless = await FollowsLeader(cancellationToken).ConfigureAwait(false) ? 0 : leaderless + 1;
        }

        throw new RpcException(EtcdError.NoLeader);
    }

    /// <summary>Returns true if this node knows a leader, or knew one a moment ago. Some clients require that of every request.</summary>
    public async Task<bool> HasLeader(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _last) is { Leader.Length: > 0 } && Environment.TickCount64 - Volatile.Read(ref _readAt) < LeaderValidityMs)
            return true;
        try
        {
            return (await Read(cancellationToken).ConfigureAwait(false)).Leader is { Length: > 0 };
        }
        catch (SmrRejectedException)
        {
            return false;
        }
    }

    /// <summary>
    /// Throws if this node knows no leader. A starting node first waits for one, because the error terminates a reconnecting watch.
    /// </summary>
    public async Task RequireLeader(CancellationToken cancellationToken)
    {
        // It is read before each check, since another call may find the first leader in between.
        for (var hadJoined = _hasJoined; !await FollowsLeader(cancellationToken).ConfigureAwait(false); hadJoined = _hasJoined)
        {
            if (hadJoined || Environment.TickCount64 > _joinDeadline)
                throw new RpcException(EtcdError.NoLeader);
            await Task.Delay(LeaderValidityMs, cancellationToken).ConfigureAwait(false);
        }
    }

    private static ulong IdOf(string name) => BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    // A client requires a leader so that its watch does not fall silent. At a standby, the primary's leader serves that purpose.
    private async Task<bool> FollowsLeader(CancellationToken cancellationToken)
    {
        if (!isStandby())
            return await HasLeader(cancellationToken).ConfigureAwait(false);
        var isFollowing = await _standby.IsFollowing().WaitAsync(cancellationToken).ConfigureAwait(false);
        if (isFollowing)
            _hasJoined = true;
        return isFollowing;
    }

    // Only the first response waits for the status. No response fails because of it, since the request has already been executed.
    private async Task Refresh()
    {
        try
        {
            await Read(CancellationToken.None).ConfigureAwait(false);
        }
        catch (SmrRejectedException)
        {
            // Keep using the last known status, if there is one.
        }
        finally
        {
            Volatile.Write(ref _isReading, 0);
        }
    }
}
