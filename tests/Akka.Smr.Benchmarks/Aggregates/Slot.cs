using Akka.Smr.Aggregates;
using Akka.Smr.Benchmarks.Machine;

namespace Akka.Smr.Benchmarks.Aggregates;

/// <summary>An aggregate that holds the last value written, and replies with the slot number.</summary>
internal sealed class Slot : Aggregate<Value>
{
    public Slot()
        : base(new Value([]))
    {
        Command<Write>((_, write) => Persist(write).Reply(_ => write.Slot));
        Event<Write>((_, write) => new Value(write.Bytes));
    }
}
