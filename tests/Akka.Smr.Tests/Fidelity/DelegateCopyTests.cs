using System.Linq.Expressions;
using Akka.Smr.Values.Copies;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Tests that the delegates of a copy act on the copy.</summary>
public sealed class DelegateCopyTests
{
    private static readonly Dictionary<string, Func<Counter, Action>> Forms = new()
    {
        ["method"] = counter => counter.Increment,
        ["closure"] = counter => () => counter.Count++,
        ["delegate of a delegate"] = counter => new Action(counter.Increment).Invoke,
        ["several methods"] = counter => (Action)counter.Increment + (static () => { }),
        ["compiled expression"] = counter =>
            Expression.Lambda<Action>(Expression.Call(Expression.Constant(counter), nameof(Counter.Increment), null)).Compile(),
        ["helper with its own state"] = counter => new Helper(counter).Increment,
    };

    public static TheoryData<string> FormNames => [.. Forms.Keys];

    [Theory]
    [MemberData(nameof(FormNames))]
    public void Delegate_changes_the_copy_and_not_the_original(string form)
    {
        var original = new Counter();
        original.Run = Forms[form](original);

        var (first, second) = (Copy(original), Copy(Copy(original)));
        first.Run!();
        second.Run!();
        second.Run();

        Assert.Equal((0, 1, 2), (original.Count, first.Count, second.Count));
    }

    [Fact]
    public void Handler_of_the_copy_can_be_removed()
    {
        var original = new Counter { Run = static () => { } };
        original.Run += original.Increment;

        var copy = Copy(original);
        (copy.Run - copy.Increment)!();

        Assert.Equal((0, 0), (original.Count, copy.Count));
    }

    [Fact]
    public void Captured_variable_is_copied()
    {
        var count = 0;

        Assert.Equal(1, Copy(Tuple.Create(() => ++count)).Item1());
        Assert.Equal(0, count);
    }

    [Fact]
    public void Target_that_does_not_refer_to_the_graph_is_shared()
    {
        var service = new Counter();

        Copy(new Counter { Run = service.Increment }).Run!();

        Assert.Equal(1, service.Count);
    }

    [Fact]
    public void Delegate_of_a_named_instance_changes_the_copy_of_that_instance()
    {
        var copy = Copy(Named.Empty);

        Assert.Equal((1, 1, 0), (copy.Next(), copy.Count, Named.Empty.Count));
    }

    private static T Copy<T>(T original) => (T)StateCopy.Of(original)!;

    private sealed class Counter
    {
        public int Count { get; set; }

        public Action? Run { get; set; }

        public void Increment() => Count++;
    }

    private sealed class Helper(Counter counter)
    {
        private readonly List<int> _calls = [];

        public void Increment()
        {
            _calls.Add(0);
            counter.Count = _calls.Count;
        }
    }

    private sealed class Named
    {
        private Named() => Next = () => ++Count;

        public static Named Empty { get; } = new();

        public Func<int> Next { get; }

        public int Count { get; private set; }
    }
}
