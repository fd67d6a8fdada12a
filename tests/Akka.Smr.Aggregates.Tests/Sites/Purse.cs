using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Sites;

/// <summary>One part of an operation. It is both a command and its event.</summary>
internal sealed record Book(int Operation, int Amount);

/// <summary>Debits this purse, and credits another one through an effect.</summary>
internal sealed record Pay(int Operation, int Amount, string Region, string Id);

/// <summary>The credit of a <see cref="Pay"/>. The effect may send it several times.</summary>
internal sealed record Credit(int Operation, int Amount);

internal sealed record Credited;

internal sealed record GetBookings;

internal sealed record Bookings(IReadOnlyList<Book> All);

/// <summary>Records each booking, so that a lost or repeated one shows.</summary>
internal sealed class Purse : Aggregate<Bookings>
{
    public Purse()
        : base(new Bookings([]))
    {
        Command<Book>((_, book) => Persist(book).Reply(_ => 0));
        Command<Pay>((_, pay) =>
        {
            Effects.Run(pay);
            return Persist(new Book(pay.Operation, -pay.Amount)).Reply(_ => 0);
        });
        Command<Credit>((state, credit) => state.All.Any(book => book.Operation == credit.Operation)
            ? Reply(0)
            : Persist(new Book(credit.Operation, credit.Amount)).Reply(_ => 0));
        Command<Credited>((_, _) => Reply(null));
        Command<EffectGivenUp>((_, failed) =>
        {
            Effects.Run(failed.Message);
            return Reply(null);
        });
        Event<Book>((state, book) => new Bookings([.. state.All, book]));
        Query<GetBookings>(state => state);
    }
}

/// <summary>Runs the effect of a <see cref="Pay"/>.</summary>
internal sealed class Payer : UntypedActor
{
    private IActorRef _replyTo = ActorRefs.Nobody;

    protected override void OnReceive(object message)
    {
        if (message is not EffectCall { Message: Pay pay })
        {
            _replyTo.Tell(message as Status.Failure ?? (object)new Credited());
            return;
        }

        _replyTo = Sender;
        Smr.Get(Context.System).StartAggregatesProxy(pay.Region).Tell(new ShardingEnvelope(pay.Id, new Credit(pay.Operation, pay.Amount)));
    }
}
