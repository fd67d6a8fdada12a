using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Tests which unmarked private fields count as caches.</summary>
[Hazard(91)]
public sealed class PrivateCacheTests : ActorSystemTest
{
    [Fact]
    public void Fields_that_methods_compute_again_are_no_loss()
    {
        var prices = new Prices<string> { Items = [3, 4] };
        Assert.Equal((7, 4, true), (prices.Sum(), prices.Max(), prices.Has(3)));

        Assert.Null(LossOf(prices));
        Assert.Null(LossOf(new Dictionary<string, Prices<string>> { ["used"] = prices, ["unused"] = new() }));
    }

    [Fact]
    public void Cache_that_no_longer_matches_the_content_is_a_loss()
    {
        var prices = new Prices<string> { Items = [3] };
        prices.Sum();
        prices.Items.Add(4);

        Assert.Equal("Prices<String>._sum", LossOf(prices)?.Member);
        Assert.Equal(3, prices.Sum());
    }

    [Fact]
    public void Table_row_with_a_cache_is_refused_as_in_existing_logs()
    {
        var prices = new Prices<string> { Items = [3] };
        prices.Sum();

        Assert.Throws<InvalidOperationException>(() => new ValueCodec(Sys.Serialization, prices.GetType()).Encode(prices));
    }

    [Fact]
    public void Private_state_that_a_method_would_set_again_is_a_loss_and_methods_with_effects_are_not_called()
    {
        AssertLost("_next", static order => order.Next());
        AssertLost("_isClosed", static order => order.Close());
        AssertLost("_isShipped", static order => order.Ship(1));
        AssertLost("_notes", static order => order.Note("fragile"));
        AssertLost("_isSent", static order => order.Send());
        Assert.Equal(1, Order.Sent);

        void AssertLost(string field, Action<Order> change)
        {
            var order = new Order();
            change(order);
            Assert.Equal($"Order.{field}", LossOf(order)?.Member);
        }
    }

    [Fact]
    public void Running_value_is_a_loss_even_while_it_equals_its_recomputation()
    {
        AssertLost("_peak", static gauge => gauge.Peak);
        AssertLost("_high", static gauge => gauge.High());
        AssertLost("_low", static gauge => gauge.Low());
        AssertLost("_wasFull", static gauge => gauge.WasFull());
        AssertLost("_wasUsed", static gauge => gauge.WasUsed());
        AssertLost("_seen", static gauge => gauge.DistinctLevels);

        void AssertLost(string field, Func<Gauge, object> read)
        {
            var gauge = new Gauge { Level = 7 };
            read(gauge);
            Assert.Equal($"Gauge.{field}", LossOf(gauge)?.Member);
        }
    }

    [Fact]
    public void Collection_that_grows_under_a_condition_or_is_created_on_use_is_a_loss()
    {
        var (positive, all) = (new Levels { Level = 7 }, new Levels { Level = 7 });
        Assert.Equal((1, 1), (positive.Positive, all.All));

        Assert.Equal(("Levels._positive", "Levels._all"), (LossOf(positive)?.Member, LossOf(all)?.Member));
    }

    [Fact]
    public void Field_that_looks_like_a_cache_is_a_loss_once_its_getter_differs() => Assert.All<Func<Alarm, object>>(
        [static alarm => alarm.HasRung, static alarm => alarm.First()],
        read =>
        {
            var alarm = new Alarm { Level = 7 };
            read(alarm);
            Assert.Null(LossOf(alarm));

            alarm.Level = 0;
            Assert.NotNull(LossOf(alarm));
        });

    [Fact]
    public void Caches_with_a_cursor_a_version_or_a_sentinel_are_no_running_values()
    {
        var totals = new Totals { Items = [3, 4], Version = 1 };
        Assert.Equal((7, 4, 3, 2), (totals.Sum, totals.Last, totals.First, totals.Size));

        Assert.Null(LossOf(totals));
    }

    private StateLoss? LossOf(object state)
    {
        var codec = new StateCodec(Sys.Serialization, state.GetType());
        return codec.FindLoss(state, codec.Encode(state, PayloadFormatVersion.Second));
    }

    private sealed record Prices<TLabel>
    {
        private int _sum = -1;
        private int? _max;
        private HashSet<int>? _index;

        public TLabel? Label { get; init; }

        public List<int> Items { get; init; } = [];

        public int Sum() => _sum >= 0 ? _sum : _sum = Items.Sum();

        public int Max() => _max ??= Items.Max(static item => Math.Abs(item));

        public bool Has(int price) => (_index ??= [.. Items]).Contains(price);
    }

    private sealed class Gauge
    {
        private readonly HashSet<int> _seen = [];
        private bool _wasUsed;
        private int _peak;
        private decimal _high;
        private long? _low;
        private bool _wasFull;

        public int Level { get; set; }

        public int Peak => _peak = Math.Max(_peak, Level);

        public int DistinctLevels
        {
            get
            {
                _seen.Add(Level);
                return _seen.Count;
            }
        }

        public bool WasUsed()
        {
            if (Level > 0)
                _wasUsed = true;
            return _wasUsed;
        }

        public decimal High()
        {
            if (Level > _high)
                _high = Level;
            return _high;
        }

        public long Low()
        {
            if (_low is null || _low > Level)
                _low = Level;
            return _low.Value;
        }

        public bool WasFull() => _wasFull |= Level > 5;
    }

    private sealed class Alarm
    {
        private bool _hasRung;
        private int? _first;

        public int Level { get; set; }

        public bool HasRung => _hasRung = _hasRung || Level > 5;

        public int First() => _first ??= Level;
    }

    private sealed class Levels
    {
        private readonly HashSet<int> _positive = [];
        private HashSet<int>? _all;

        public int Level { get; set; }

        public int Positive
        {
            get
            {
                if (Level > 0)
                    _positive.Add(Level);
                return _positive.Count;
            }
        }

        public int All
        {
            get
            {
                (_all ??= []).Add(Level);
                return _all.Count;
            }
        }
    }

    private sealed class Totals
    {
        private int _sum;
        private int _summed;
        private int _last;
        private int _version;
        private long? _first;
        private decimal _size = -1;

        public List<int> Items { get; init; } = [];

        public int Version { get; init; }

        public long? First => _first > 0 ? _first : _first = Items[0];

        public decimal Size => _size < 0 ? _size = Math.Max(Items.Count, Version) : _size;

        public int Sum
        {
            get
            {
                while (_summed < Items.Count)
                    _sum += Items[_summed++];
                return _sum;
            }
        }

        public int Last
        {
            get
            {
                if (_version < Version)
                    (_last, _version) = (Items[^1], Version);
                return _last;
            }
        }
    }

    private sealed class Order
    {
        private int _next;
        private bool _isClosed;
        private bool _isShipped;
        private bool _isSent;
        private List<string>? _notes;

        public static int Sent { get; private set; }

        public int Next() => ++_next;

        public bool Close() => _isClosed || (_isClosed = true);

        public bool Accepts(int count) => count > 0 && !_isClosed;

        public void Ship(int count) => _isShipped = count > 0 && _isShipped ? throw new InvalidOperationException() : true;

        public void Note(string note) => (_notes ??= []).Add(note);

        public void Send()
        {
            Sent += _isSent ? 0 : 1;
            _isSent = true;
        }
    }
}
