using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Keys;

/// <summary>The key of an event or an effect as the idempotency key of a request.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class IssuedKeyTests
{
    private static readonly TimeSpan Outage = 1.6 * IssuedKeyWorld.Retention;
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    private bool _isMailDown;

    [Theory]
    [InlineData(Payee.Aggregate)]
    [InlineData(Payee.AggregateOnDisk)]
    [InlineData(Payee.Transaction)]
    [InlineData(Payee.Actor)]
    public void Each_subscriber_pays_once_despite_an_exception_and_a_long_outage(Payee payee) => SimulatedWorld.Run(1, world =>
    {
        var shop = new IssuedKeyWorld(world, payee) { Works = false };
        _isMailDown = true;
        foreach (var (name, amount) in new[] { ("points", 10), ("equal", 10), ("cashback", 5) })
            shop.Subscribe(name, e => PayAndMail(shop, amount, e.Key));
        shop.Subscribe("suffix", e => PayAndMail(shop, 100, $"{e.Key}/second"));
        shop.Order(new Deposit(1));
        world.RunFor(Moment);
        shop.Works = true;

        world.RunFor(IssuedKeyWorld.Retention * 0.7);
        Assert.Equal(125, shop.Balance);
        world.RunFor(Outage);
        _isMailDown = false;
        shop.AwaitSubscribers();

        Assert.Equal(125, shop.Balance);
    });

    [Theory]
    [InlineData(Payee.Aggregate)]
    [InlineData(Payee.Transaction)]
    [InlineData(Payee.Actor)]
    public void Key_of_a_later_event_lasts_while_an_earlier_event_of_its_batch_fails(Payee payee) => SimulatedWorld.Run(1, world =>
    {
        var shop = new IssuedKeyWorld(world, payee);
        for (var order = 0; order < 4; order++)
            shop.Order(new Deposit(1));
        world.RunFor(Moment);
        var isRepaired = false;
        shop.Subscribe("points", (e, position) =>
        {
            _isMailDown = !isRepaired && (_isMailDown || position > 0);
            return PayAndMail(shop, 10, e.Key);
        });

        world.RunFor(Outage);
        Assert.True(_isMailDown);
        isRepaired = true;
        shop.AwaitSubscribers();

        Assert.Equal(40, shop.Balance);
    });

    [Theory]
    [InlineData(Payee.Aggregate, false, 10)]
    [InlineData(Payee.Actor, false, 10)]
    [InlineData(Payee.Actor, true, 20)]
    public void Pause_renews_the_keys_of_an_unfinished_batch_and_applies_nothing(Payee payee, bool isHeld, int paid) =>
        SimulatedWorld.Run(1, world =>
        {
            var shop = new IssuedKeyWorld(world, payee, isHeld);
            _isMailDown = true;
            shop.Subscribe("points", e => PayAndMail(shop, 10, e.Key));
            shop.Order(new Deposit(1));
            world.RunFor(Moment);

            world.RunUntil(shop.Smr.Projection("points").Pause(), Outage);
            world.RunFor(Outage);
            Assert.Equal(10, shop.Balance);
            _isMailDown = false;
            world.RunUntil(shop.Smr.Projection("points").Resume(), Outage);
            shop.AwaitSubscribers();

            // Under the hold, an actor renews no key.
            Assert.Equal(paid, shop.Balance);
        });

    [Theory]
    [InlineData(Payee.Aggregate)]
    [InlineData(Payee.AggregateOnDisk)]
    [InlineData(Payee.Transaction)]
    [InlineData(Payee.Actor)]
    public void Key_outlasts_a_restart_during_a_pause_and_expires_after_its_delivery(Payee payee) => SimulatedWorld.Run(1, world =>
    {
        var shop = new IssuedKeyWorld(world, payee);
        var key = "";
        _isMailDown = true;
        shop.Subscribe("points", e => PayAndMail(shop, 10, key = e.Key));
        shop.Order(new Deposit(1));
        world.RunFor(Moment);
        world.RunUntil(shop.Smr.Projection("points").Pause(), Outage);
        world.RunFor(Moment);

        shop.Restart();
        world.RunFor(2 * Outage);
        _isMailDown = false;
        world.RunUntil(shop.Smr.Projection("points").Resume(), Outage);
        shop.AwaitSubscribers();

        Assert.Equal(10, shop.Balance);
        world.RunFor(Outage);
        Assert.Equal(SmrOutcome.Done, shop.Await(shop.TryPay(10, key)));
        Assert.Equal(20, shop.Balance);
    });

    [Fact]
    public void Lookup_at_an_actor_finds_only_the_outcome_of_its_own_subscriber() => SimulatedWorld.Run(1, world =>
    {
        var shop = new IssuedKeyWorld(world, Payee.Actor);
        shop.Order(new Deposit(1));
        foreach (var (name, amount) in new[] { ("points", 10), ("cashback", 5) })
        {
            shop.Subscribe(name, async e =>
            {
                if (await StateOf(e) == SmrKeyState.NotFound)
                    await shop.Pay(amount, e.Key);
                Assert.Equal(SmrKeyState.Done, await StateOf(e));
            });
            shop.AwaitSubscribers();
        }

        Assert.Equal(15, shop.Balance);

        async Task<SmrKeyState> StateOf(AggregateEvent e) => (await shop.Smr.Client("till").LookUpKey(e.Key)).Value!.State;
    });

    [Fact]
    public void Key_of_an_effect_pays_once_despite_an_exception_and_a_long_outage() => SimulatedWorld.Run(1, world =>
    {
        var shop = new IssuedKeyWorld(world, Payee.Aggregate) { Works = false };
        var key = "";
        shop.OnEffect = call => Task.FromResult(key = $"{call.Key}-payment");
        shop.Order(new Remind("pay"));
        world.RunFor(Moment);
        Assert.Equal(SmrOutcome.Failed, shop.Await(shop.TryPay(10, key)));
        shop.Works = true;

        for (var attempt = 0; attempt < 4; attempt++, world.RunFor(IssuedKeyWorld.Retention / 2))
            Assert.Equal(SmrOutcome.Done, shop.Await(shop.TryPay(10, key)));

        Assert.Equal(10, shop.Balance);
    });

    [Theory]
    [InlineData(Payee.Aggregate)]
    [InlineData(Payee.Actor)]
    public void Chosen_key_keeps_an_exception_and_expires_once_a_day_despite_retries(Payee payee) => SimulatedWorld.Run(1, world =>
    {
        // It has the form of an effect's key, and is sent during a delivery.
        const string Daily = "0123456789abcdef0123456789abcdef-1-2-3";
        var shop = new IssuedKeyWorld(world, payee) { Works = false };
        shop.Order(new Remind("registers the group"));
        Assert.Equal(SmrOutcome.Failed, shop.Await(shop.TryPay(1, "switched")));
        shop.Works = true;

        // The client has gone on with another key, so a late duplicate must not run.
        Assert.Equal(SmrOutcome.Failed, shop.Await(shop.TryPay(1, "switched")));
        shop.Subscribe("one", _ => shop.Pay(10, Daily));
        shop.Subscribe("other", _ => shop.Pay(10, Daily));
        for (var order = 0; order < 3; order++, world.RunFor(IssuedKeyWorld.Retention * 0.6))
            shop.Order(new Deposit(1));

        Assert.Equal(20, shop.Balance);
    });

    [Fact]
    public void Subscribers_get_the_keys_of_Events_and_share_one_after_a_prefix() => SimulatedWorld.Run(1, world =>
    {
        var shop = new IssuedKeyWorld(world, Payee.Aggregate);
        var found = new List<(string Reader, string Key, SmrKeyState State)>();
        foreach (var name in new[] { "before-renaming", "after-renaming" })
        {
            shop.Subscribe(name, async e =>
            {
                found.Add((name, e.Key, (await shop.Smr.LookUpKey("wallets", "ann", e.Key)).Value!.State));
                await shop.Pay(10, $"shared/{e.Key}");
                await shop.Pay(1, e.Key);
            });
            if (found.Count == 0)
                shop.Order(new Deposit(1));
            shop.AwaitSubscribers();
        }

        var key = shop.Await(shop.Smr.Aggregates("orders").Events("order").ToListAsync().AsTask()).Single().Key;
        Assert.Equal([key], found.Select(static one => one.Key).Distinct());
        Assert.All(found.DistinctBy(static one => one.Reader), static first => Assert.Equal(SmrKeyState.NotFound, first.State));
        Assert.Equal(SmrKeyState.Done, shop.Await(shop.Smr.LookUpKey("wallets", "ann", key)).Value!.State);
        Assert.Equal(12, shop.Balance);
    });

    [Theory]
    [InlineData(Payee.Aggregate)]
    [InlineData(Payee.Actor)]
    public void Batch_that_is_repeated_across_the_rise_of_the_level_pays_once(Payee payee) => SimulatedWorld.Run(1, world =>
    {
        var shop = new IssuedKeyWorld(world, payee, isHeld: true);
        var key = "";
        _isMailDown = true;
        shop.Subscribe("points", e => PayAndMail(shop, 10, key = e.Key));
        shop.Order(new Deposit(1));
        world.RunFor(Moment);

        // Like version 2.0.0 after a rollback, this call does not know the reader.
        Assert.Equal(SmrOutcome.Done, shop.Await(shop.TryPay(10, key)));
        shop.Subscribe("cashback", e => shop.Pay(5, e.Key));
        world.RunFor(Moment);
        Assert.Equal(10, shop.Balance);

        shop.Restart(endsHold: true);
        world.RunFor(Outage);
        _isMailDown = false;
        shop.AwaitSubscribers();

        Assert.Equal(15, shop.Balance);
    });

    [Fact]
    public void Shard_under_the_hold_renews_a_key() => SimulatedWorld.Run(1, world =>
    {
        var shop = new IssuedKeyWorld(world, Payee.Aggregate, isHeld: true);
        _isMailDown = true;
        shop.Subscribe("points", e => PayAndMail(shop, 10, e.Key));
        shop.Order(new Deposit(1));

        world.RunFor(Outage);

        Assert.Equal(10, shop.Balance);
    });

    private async Task PayAndMail(IssuedKeyWorld shop, int amount, string key)
    {
        await shop.Pay(amount, key);
        if (_isMailDown)
            throw new InvalidOperationException("The mail service is down.");
    }
}
