using Akka.Smr.Fidelity;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests get-only collections whose comparer comes from their owner's constructor, and cannot be stored.</summary>
public sealed class OwnersComparerTests : ChangedTypesTest
{
    [Fact]
    public void Get_only_dictionary_keeps_the_comparer_of_the_constructor()
    {
        var book = new Book { Bids = { [1] = 10, [3] = 30 } };

        var read = Load<Book>(Save(book, 4));
        read.Bids[2] = 20;

        Assert.Equal([30, 20, 10], read.Bids.Values);
        Assert.Null(LossOf(book));
    }

    [Fact]
    public void Items_need_no_default_order_and_the_constructor_may_have_arguments()
    {
        var side = new Side(isDescending: true) { Bids = { new Bid(1), new Bid(3), new Bid(2) } };

        var read = Load<Side>(Save(side, 4));

        Assert.Equal([3, 2, 1], read.Bids.Select(bid => bid.Price));
        Assert.Same(read.Bids, read.Alias);
        Assert.Null(LossOf(side));
    }

    [Fact]
    public void Stored_items_replace_those_of_the_constructor()
    {
        var tags = new Tags();
        tags.Replace("abc");

        var read = Load<Tags>(Save(tags, 4));

        Assert.True(read.Has("xyz"));
        Assert.False(read.Has("a"));
    }

    [Fact]
    public void Comparer_that_the_reader_would_not_get_from_the_constructor_is_a_loss() => Assert.All(
        new object[] { new Book(ascending: true), new Forgetful(isDescending: true), new Settable() },
        state => Assert.Contains("loses its comparer", LossOf(state), StringComparison.Ordinal));

    [Fact]
    public void State_has_a_loss_while_a_replica_of_the_previous_level_may_read_it() =>
        Assert.Contains("loses its comparer", LossOf(new Book(), Feature.OwnersComparers.Level - 1), StringComparison.Ordinal);

    [Fact]
    public void Reply_keeps_the_comparer_unless_its_command_was_logged_at_the_previous_level_and_a_request_never_does()
    {
        var guard = LossGuard.ForReplies(isTolerant: false);
        var logged = RulesFor.Payload(PayloadUse.Reply, PayloadFormatVersion.Fourth) with { Check = guard, Level = 8 };

        Assert.Equal([30, 10], Send(RulesFor.LocalReply(PayloadFormatVersion.Second, guard)));
        Assert.Equal([30, 10], Send(logged));
        Assert.Throws<LossyStateException>(() => Send(logged with { Level = 7 }));
        Assert.Throws<LossyStateException>(() => Send(logged with { Use = PayloadUse.Request }));

        int[] Send(PayloadRules rules) =>
            [.. ((Book)Read(UserPayload.Encode(Sys.Serialization, new Book { Bids = { [1] = 10, [3] = 30 } }, rules))!).Bids.Values];
    }

    private string? LossOf(object state, int level = int.MaxValue)
    {
        var codec = new StateCodec(Sys.Serialization, state.GetType()) { ReadersHave = feature => feature.Level <= level };
        return codec.FindLoss(state, Save(state, 4))?.Message;
    }

    public sealed record Bid(int Price);

    public sealed class Book
    {
        public Book() => Bids = new(Comparer<decimal>.Create((one, other) => other.CompareTo(one)));

        public Book(bool ascending) => Bids = ascending ? new(Comparer<decimal>.Create((one, other) => one.CompareTo(other))) : [];

        public SortedDictionary<decimal, int> Bids { get; }
    }

    public sealed class Side
    {
        public Side(bool isDescending)
        {
            IsDescending = isDescending;
            Alias = Bids = new(Comparer<Bid>.Create((one, other) => (one.Price - other.Price) * (isDescending ? -1 : 1)));
        }

        public bool IsDescending { get; }

        public SortedSet<Bid> Bids { get; }

        public SortedSet<Bid> Alias { get; }
    }

    public sealed class Forgetful
    {
        public Forgetful(bool isDescending) => Prices = new(Comparer<int>.Create((one, other) => isDescending ? other - one : one - other));

        public SortedSet<int> Prices { get; }
    }

    public sealed class Settable
    {
        public SortedSet<int> Prices { get; set; } = new(Comparer<int>.Create((one, other) => other - one));
    }

    public sealed class Tags
    {
        [JsonProperty]
        private readonly HashSet<string> _byLength =
            new(EqualityComparer<string>.Create((one, other) => one!.Length == other!.Length, tag => tag.Length)) { "a" };

        public bool Has(string tag) => _byLength.Contains(tag);

        public void Replace(string tag)
        {
            _byLength.Clear();
            _byLength.Add(tag);
        }
    }
}
