using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Smr.Persistence;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Wallets;

/// <summary>An ordinary projection that sums all deposits. A missed or repeated event would change the sum.</summary>
internal sealed class Projection(ActorSystem system, string idPrefix = "")
{
    private readonly Lock _lock = new();
    private Offset _offset = Offset.NoOffset();
    private (long Deposits, long Cents) _total;

    public (long Deposits, long Cents) Total
    {
        get
        {
            lock (_lock)
                return _total;
        }
    }

    /// <summary>Follows the journal from the last offset until the token is cancelled.</summary>
    public Task Run(CancellationToken cancellationToken) => PersistenceQuery.Get(system)
        .ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier)
        .EventsByTag(MoneyTagger.Tag, _offset)
        .Where(envelope => envelope.PersistenceId.StartsWith(idPrefix, StringComparison.Ordinal))
        .Via(cancellationToken.AsFlow<EventEnvelope>(cancelGracefully: true))
        .RunForeach(Apply, system.Materializer());

    private void Apply(EventEnvelope envelope)
    {
        lock (_lock)
            (_total, _offset) = ((_total.Deposits + 1, _total.Cents + ((Deposited)envelope.Event).Cents), envelope.Offset);
    }
}
