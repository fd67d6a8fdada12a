using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Newtonsoft.Json;
using Stateless;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>Aggregates whose state changes itself through delegates that its constructor has created.</summary>
[Collection(nameof(OneSystem))]
public sealed class StateDelegateRules(OneSystem one)
{
    internal interface IAccount
    {
        int Balance { get; }

        void Apply(Credit credit);
    }

    [Fact]
    public void Handlers_that_the_constructor_registers_change_the_state() => AssertAddsUp<Registering>();

    [Fact]
    public void Stateless_machine_that_keeps_its_state_in_a_property_works() => AssertAddsUp<WithOuterState>();

    [Fact]
    public void Stateless_machine_that_keeps_its_state_in_a_closure_works() => AssertAddsUp<WithInnerState>();

    [Fact]
    public void Handler_behind_a_lazy_value_changes_the_state() => AssertAddsUp<Deferring>();

    [Fact]
    public void Comparer_that_the_constructor_creates_changes_the_state() => AssertAddsUp<Comparing>();

    [Fact]
    public void Lazy_list_is_not_shared_between_aggregates() => AssertAddsUp<WithLazyList>();

    [Fact]
    public void Lazy_value_reads_the_state_in_which_it_is_first_used()
    {
        var (leader, follower) = (Start<Invoicing>(level: 8), Start<Invoicing>(level: 8));

        Assert.Equal([0, 0, 6], Enumerable.Range(1, 3).Select(amount => Replicate(leader, follower, "a", amount)).ToList());
    }

    [Fact]
    public void Handler_behind_a_service_is_refused_every_time_and_changes_nothing()
    {
        var shard = Start<Awaiting>(level: 8);

        Assert.All(Enumerable.Range(1, 4), amount => Assert.Contains("a task", Refusal(shard, amount), StringComparison.Ordinal));
        Assert.Equal((0, 0), (Balance(shard, "a"), Balance(shard, "b")));
    }

    [Fact]
    public void Harmless_closure_and_lazy_value_work()
    {
        var (leader, follower) = (Start<Harmless>(level: 9), Start<Harmless>(level: 9));

        Assert.Equal([1, 3, 6], Enumerable.Range(1, 3).Select(amount => Replicate(leader, follower, "a", amount)).ToList());
    }

    [Fact]
    public void Decisions_of_level_7_replay_to_their_hashes_and_replicas_agree_after_the_level_rises()
    {
        // Version 1.2.0 has added the credits to the initial state, from which it has then copied the second account.
        var (replayed, restarted) = (Start<Registering>(level: 7), Start<Registering>(level: 7));
        var released = Start(Props.Create<Recorded>(), level: 7);
        foreach (var (id, amount) in new[] { ("a", 1), ("a", 2), ("b", 4) })
        {
            var decision = released.Decide(id, new Credit(amount));
            Assert.All([released, replayed, restarted], shard => shard.Apply(decision));
        }

        restarted.Restart();
        Raise(replayed);
        Raise(restarted);

        Assert.Equal([5, 11], [Replicate(replayed, restarted, "a", 5), Replicate(restarted, replayed, "a", 6)]);
        Assert.Equal([10, 8], [Replicate(restarted, replayed, "b", 7), Replicate(replayed, restarted, "c", 8)]);
    }

    [Fact]
    public void Shard_that_replicates_commands_keeps_its_aggregates_apart()
    {
        var shard = new LoggedShard(one.System, Props.Create<Bank<Registering>>(), 1);
        Raise(shard);

        Assert.Equal([1, 3, 4], [shard.Run("a", new Credit(1)), shard.Run("a", new Credit(2)), shard.Run("b", new Credit(4))]);
    }

    private static void Raise(LoggedShard shard) => shard.Apply(EntryKind.FeatureLevel, VersionChange.Encode(8));

    private static int Balance(LoggedShard shard, string id) => (int)shard.Ask(id, new GetBalance())!;

    private static string Refusal(LoggedShard shard, int amount) =>
        Assert.IsType<InvalidOperationException>(shard.Apply(shard.Decide("a", new Credit(amount)))).Message;

    private static int Replicate(LoggedShard leader, LoggedShard follower, string id, int amount)
    {
        var decision = leader.Decide(id, new Credit(amount));
        var reply = Assert.IsType<int>(leader.Apply(decision));
        follower.Apply(decision);
        Assert.Equal((reply, reply), (Balance(leader, id), Balance(follower, id)));
        return reply;
    }

    private void AssertAddsUp<TState>()
        where TState : IAccount, new()
    {
        var (leader, follower) = (Start<TState>(level: 8), Start<TState>(level: 8));
        Assert.Equal([1, 3], [Replicate(leader, follower, "a", 1), Replicate(leader, follower, "a", 2)]);
        follower.Restart();
        leader.Restart();
        Raise(follower);
        Raise(leader);
        Assert.Equal([6, 2], [Replicate(leader, follower, "a", 3), Replicate(leader, follower, "b", 2)]);
        Assert.Equal(0, Balance(leader, "c"));

        Assert.Equal(3, AggregateTest.Of<Bank<TState>>(system: one.System).Given(new Credit(1)).When(new Credit(2)).Reply);
    }

    private LoggedShard Start<TState>(int level)
        where TState : IAccount, new() => Start(Props.Create<Bank<TState>>(), level);

    private LoggedShard Start(Props aggregate, int level)
    {
        var shard = new LoggedShard(one.System, aggregate, 1);
        shard.Apply(EntryKind.AllUpgraded, []);
        if (level == 8)
            Raise(shard);
        return shard;
    }

    internal sealed record Credit(int Amount);

    internal sealed record GetBalance;

    internal sealed class Registering : IAccount
    {
        private readonly Dictionary<Type, Action<object>> _handlers = [];

        public Registering() => Register<Credit>(credit => Balance += credit.Amount);

        public int Balance { get; set; }

        public void Apply(Credit credit) => _handlers[credit.GetType()](credit);

        private void Register<T>(Action<T> handler) => _handlers[typeof(T)] = happened => handler((T)happened);
    }

    internal sealed class WithOuterState : IAccount
    {
        private readonly StateMachine<int, int> _machine;

        public WithOuterState() => _machine = Adding(new(() => Balance, next => Balance = next));

        public int Balance { get; set; }

        public static StateMachine<int, int> Adding(StateMachine<int, int> machine)
        {
            for (var state = 0; state < 4; state++)
                machine.Configure(state).Permit(1, state + 1).Permit(2, state + 2).Permit(3, state + 3);
            return machine;
        }

        public void Apply(Credit credit) => _machine.Fire(credit.Amount);
    }

    [method: JsonConstructor]
    internal sealed class WithInnerState(int balance) : IAccount
    {
        [Transient]
        private readonly StateMachine<int, int> _machine = WithOuterState.Adding(new(balance));

        public WithInnerState()
            : this(0)
        {
        }

        public int Balance => _machine.State;

        public void Apply(Credit credit) => _machine.Fire(credit.Amount);
    }

    internal sealed class Deferring : IAccount
    {
        private readonly Lazy<Action<Credit>> _handler;

        public Deferring() => _handler = new(() => credit => Balance += credit.Amount);

        public int Balance { get; set; }

        public void Apply(Credit credit) => _handler.Value(credit);
    }

    internal sealed class WithLazyList : IAccount
    {
        private readonly Lazy<List<int>> _credits = new(static () => []);

        public int Count { get; set; }

        public int Balance
        {
            get => _credits.Value.Sum();
            set => _credits.Value.Add(value - Balance);
        }

        public void Apply(Credit credit) => Balance += credit.Amount;
    }

    internal sealed class Invoicing : IAccount
    {
        private readonly Lazy<int> _total;

        public Invoicing() => _total = new(() => Lines.Sum());

        public List<int> Lines { get; set; } = [];

        public int Balance { get; set; }

        public void Apply(Credit credit)
        {
            Lines.Add(credit.Amount);
            Balance = Lines.Count == 3 ? _total.Value : 0;
        }
    }

    internal sealed class Comparing : IAccount
    {
        private readonly Comparer<int> _adder;

        public Comparing() => _adder = Comparer<int>.Create((amount, _) => Balance += amount);

        public int Balance { get; set; }

        public void Apply(Credit credit) => _ = _adder.Compare(credit.Amount, 0);
    }

    internal sealed class Awaiting : IAccount
    {
        private readonly Task<Action<int>> _adder;

        public Awaiting() => _adder = Task.FromResult<Action<int>>(amount => Balance += amount);

        public int Balance { get; set; }

        public void Apply(Credit credit) => _adder.Result(credit.Amount);
    }

    internal sealed class Harmless : IAccount
    {
        private readonly Lazy<int> _limit = new(static () => 100);
        private readonly Func<int, int> _cap = AtMost(50);

        public int Balance { get; set; }

        public void Apply(Credit credit) => Balance = Math.Min(Balance + _cap(credit.Amount), _limit.Value);

        private static Func<int, int> AtMost(int limit) => amount => Math.Min(amount, limit);
    }

    internal sealed class Bank<TState> : Aggregate<TState>
        where TState : IAccount, new()
    {
        public Bank()
            : base(new TState())
        {
            Command<Credit>((_, credit) => Persist(credit).Reply(static state => state.Balance));
            Query<GetBalance>(static state => state.Balance);
            Event<Credit>((state, credit) =>
            {
                state.Apply(credit);
                return state;
            });
        }
    }

    /// <summary>Decides the states that version 1.2.0 has logged for <see cref="Registering"/>.</summary>
    internal sealed class Recorded : Aggregate<Registering>
    {
        public Recorded()
        {
            Command<Credit>((_, credit) => Persist(credit));
            Event<Credit>((_, _) => new Registering { Balance = Id == "b" ? 3 : 0 });
        }
    }
}
