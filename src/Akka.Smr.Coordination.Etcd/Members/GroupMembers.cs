using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Members;

/// <summary>The group that keeps the store, as etcd's clients want to know it: who answers, who leads, in which term.</summary>
/// <param name="group">The group.</param>
/// <param name="cluster">Names the group among all that a client may know.</param>
internal sealed class GroupMembers(SmrClient group, string cluster)
{
    /// <summary>Every answer names the term. It is read so often, and not for each of them.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1);

    /// <summary>A stream that needs a leader outlives an election, and ends when there is none for longer.</summary>
    private const int LeaderlessLooks = 3;

    private GroupStatus? _last;
    private long _readAt;
    private int _isReading;

    public ulong ClusterId { get; } = IdOf(cluster);

    /// <summary>The number of a member, made of its name: every node makes the same.</summary>
    public ulong IdOfMember(string name) => IdOf($"{cluster}/{name}");

    /// <summary>This node's replica as it is now, or that of another node. Throws <see cref="SmrRejectedException"/> if none answers.</summary>
    public async Task<GroupStatus> Read(CancellationToken cancellationToken)
    {
        var status = await group.Status(cancellationToken).ConfigureAwait(false);
        Volatile.Write(ref _readAt, Environment.TickCount64);
        Volatile.Write(ref _last, status);
        return status;
    }

    /// <summary>Adds to an answer's header who gives it. The revision stays.</summary>
    public async ValueTask<ResponseHeader> Complete(ResponseHeader? header)
    {
        if (Volatile.Read(ref _last) is null)
            await Refresh().ConfigureAwait(false);
        else if (Environment.TickCount64 - Volatile.Read(ref _readAt) > Fresh.TotalMilliseconds && Interlocked.Exchange(ref _isReading, 1) == 0)
            _ = Refresh();
        header ??= new ResponseHeader();
        header.ClusterId = ClusterId;
        if (Volatile.Read(ref _last) is { } status)
            (header.MemberId, header.RaftTerm) = (IdOfMember(status.Node), (ulong)status.Term);
        return header;
    }

    /// <summary>Where a member's node serves etcd's clients; null if it does not, or can't say.</summary>
    public Task<string?> ClientUrlOf(GroupMember member, CancellationToken cancellationToken) => ClientUrlAdvertiser.Read(group.System, member.Address, cancellationToken);

    /// <summary>Ends by an exception when nobody has led for some seconds, as far as this node knows: a client that asks for it goes elsewhere then.</summary>
    public async Task LoseLeader(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Fresh);
        var leaderless = 0;
        while (leaderless < LeaderlessLooks)
        {
            await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false);
            leaderless = await HasLeader(cancellationToken).ConfigureAwait(false) ? 0 : leaderless + 1;
        }

        throw new RpcException(EtcdError.NoLeader);
    }

    /// <summary>Whether somebody leads, as far as this node knows.</summary>
    public async Task<bool> HasLeader(CancellationToken cancellationToken)
    {
        try
        {
            return (await Read(cancellationToken).ConfigureAwait(false)).Leader is { Length: > 0 };
        }
        catch (SmrRejectedException)
        {
            return false;
        }
    }

    private static ulong IdOf(string name) => BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    // Only the first answer waits for it, and none fails for it: what was asked for is done.
    private async Task Refresh()
    {
        try
        {
            await Read(CancellationToken.None).ConfigureAwait(false);
        }
        catch (SmrRejectedException)
        {
            // The last one that is known serves on, if there is any.
        }
        finally
        {
            Volatile.Write(ref _isReading, 0);
        }
    }
}
