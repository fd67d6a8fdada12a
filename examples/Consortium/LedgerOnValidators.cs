using Akka.Smr;
using Akka.Smr.Byzantine;
using Akka.Smr.Ledger;

namespace Consortium;

/// <summary>Carries a ledger's messages to a Byzantine group. A member passes its own validator, whose state it signs.</summary>
internal sealed class LedgerOnValidators(ByzantineClient client, Validator? own = null) : ILedgerTransport
{
    public string Group => "ledger";

    public TimeSpan RequestTimeout => client.Timeout;

    public Task<SmrResult<object>> Execute(object command, CancellationToken cancellationToken) =>
        client.Execute<object>(command, cancellationToken);

    public Task<SmrResult<object>> Query(object query, long? atLeast, CancellationToken cancellationToken) =>
        own is null || atLeast is null ? client.Query<object>(query, cancellationToken)
        : atLeast == 0 ? own.Replica.Query<object>(query, ReadConsistency.Local, cancellationToken)
        : own.Replica.Query<object>(query, ReadBound.AtLeast(atLeast.Value), cancellationToken);

    public async Task<long> WaitForIndexAfter(long index, CancellationToken cancellationToken)
    {
        if (own is not null)
            return await own.Replica.WaitForIndexAfter(index, cancellationToken);

        // Validators do not notify clients, so a client polls.
        await Task.Delay(TimeSpan.FromMilliseconds(200), cancellationToken);
        return index;
    }

    public Task<(string Name, string Address)> DescribeMember(CancellationToken cancellationToken) =>
        Task.FromResult((own!.Status.Name, ""));

    public Task<object> AskMember(string address, object request, CancellationToken cancellationToken) =>
        throw new NotSupportedException("Validators do not carry endorsements. Write the contract as a state machine of its own.");
}
