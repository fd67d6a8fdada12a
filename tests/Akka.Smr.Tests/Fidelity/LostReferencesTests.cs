using Akka.Smr.StateMachines;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

public sealed class LostReferencesTests : ActorSystemTest
{
    [Fact]
    public void Subscriber_inside_the_state_causes_one_warning_and_no_loss()
    {
        var (codec, order) = (new StateCodec(Sys.Serialization, typeof(Order)), new Order());
        order.Line.Changed += order.Add;
        var bytes = codec.Encode(order, PayloadFormatVersion.Fourth);

        EventFilter.Warning(contains: "Line.Changed are not stored")
            .ExpectOne(() => Assert.Null(codec.FindLoss(order, bytes) ?? codec.FindLoss(order, bytes)));
    }

    [Fact]
    public void Restored_and_stateless_subscribers_cause_no_warning()
    {
        var (subscribed, restored, logging) = (new Order(), new Order(), new Order());
        subscribed.Line.Changed += subscribed.Add;
        restored.Line.Changed += restored.Add;
        logging.Line.Changed += static _ => { };

        Assert.Empty(WarningsOf(subscribed, restored));
        Assert.Empty(WarningsOf(logging, new Order()));
    }

    [Fact]
    public void Singleton_that_a_serializer_copies_causes_a_warning()
    {
        var copy = (Closed)TypeModel.ShallowCopy(Closed.Instance);

        var warning = Assert.Single(WarningsOf(Tuple.Create(Closed.Instance), Tuple.Create(copy)));

        Assert.Contains("Closed.Instance is read back as a copy", warning, StringComparison.Ordinal);
        Assert.Empty(WarningsOf(Tuple.Create(Closed.Instance), Tuple.Create(Closed.Instance)));
    }

    private static List<string> WarningsOf(object original, object readBack)
    {
        List<string> warnings = [];
        Assert.Null(StateComparison.Find(original, readBack, warn: (_, warning) => warnings.Add(warning)));
        return warnings;
    }

    public sealed class Line
    {
        public event Action<int>? Changed;

        public void Change(int amount) => Changed?.Invoke(amount);
    }

    public sealed class Order
    {
        public Line Line { get; set; } = new();

        public int Total { get; set; }

        public void Add(int amount) => Total += amount;
    }

    public sealed class Closed
    {
        public static readonly Closed Instance = new();

        private Closed()
        {
        }
    }
}
