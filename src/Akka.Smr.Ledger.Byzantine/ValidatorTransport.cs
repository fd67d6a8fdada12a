using Akka.Smr.Byzantine;
using Akka.Smr.Ledger.Clients;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Runtime.Timers;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Byzantine;

/// <summary>Carries a ledger's messages to a Byzantine group. A member's address is the name of its validator.</summary>
/// <param name="client">The client, whose name is also a member's.</param>
/// <param name="own">A member's validator, whose state it signs; null for any other client.</param>
internal sealed class ValidatorTransport(ByzantineClient client, Validator? own = null) : ILedgerTransport, ILocalCopy
{
    // Validators do not notify clients.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public string Group => client.Group;

    public TimeSpan RequestTimeout => client.Timeout;

    public Task<SmrResult<object>> Execute(object command, CancellationToken cancellationToken) =>
        client.Execute<object>(command, cancellationToken);

    public async Task<SmrResult<object>> Query(object query, long? atLeast, CancellationToken cancellationToken)
    {
        // A replica answers nothing before the first block, which the members of a new ledger cause in this way.
        if (own is null || atLeast is not { } index || (index == 0 && own.Status.Height == 0))
            return await client.Query<object>(query, cancellationToken).ConfigureAwait(false);
        if (index <= 0)
            return await own.Replica.Query<object>(query, ReadConsistency.Local, cancellationToken).ConfigureAwait(false);

        // Faster validators have supplied the index. A replica without it refuses the query, and the retry comes much later.
        await own.Replica.WaitForIndexAfter(index - 1, cancellationToken).ConfigureAwait(false);
        return await own.Replica.Query<object>(query, ReadBound.AtLeast(index), cancellationToken).ConfigureAwait(false);
    }

    public async Task<long> WaitForIndexAfter(long index, CancellationToken cancellationToken)
    {
        if (own is not null)
            return await own.Replica.WaitForIndexAfter(index, cancellationToken).ConfigureAwait(false);
        await new TaskClock(client.System).Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        return index;
    }

    // A linearizable read would add a block.
    public Task<(long Index, Recency Recency)> CatchUp() =>
        Task.FromResult((own!.IndexAtStart, own.Status.Problem is null ? Recency.Following : Recency.Unknown));

    public Task<(string Name, string Address)> DescribeMember(CancellationToken cancellationToken) =>
        Task.FromResult((client.Name, own!.Status.Name));

    public async Task<object> AskMember(string address, object request, CancellationToken cancellationToken) =>
        EndorseReply.Parser.ParseFrom(
            await client.Ask(address, ((EndorseRequest)request).ToByteString(), cancellationToken).ConfigureAwait(false));
}
