using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>
/// A state machine with an arbitrarily large state that uses no memory. It generates each snapshot part on demand and verifies each part on
/// restore.
/// </summary>
internal sealed class GeneratedStateMachine : StateMachineActor
{
    /// <summary>The size of a part, chosen so that part boundaries differ from piece boundaries.</summary>
    public const int PartBytes = 50_000;

    /// <param name="parts">The number of parts that the state has after the first command.</param>
    /// <param name="onPart">Called after each part is generated or restored.</param>
    public GeneratedStateMachine(int parts, Action<int> onPart)
    {
        // The state is initially empty, like an in-memory state.
        var count = 0;
        Command<string>(_ => count = parts);
        Query<byte[]>(_ => $"{count} parts");
        Snapshot(() => Parts(count, onPart), () => count = 0, part => RestorePart(part, count++, onPart));
    }

    private static IEnumerable<byte[]> Parts(int count, Action<int> onPart)
    {
        for (var i = 0; i < count; i++)
        {
            yield return PartOf(i);
            onPart(i);
        }
    }

    private static void RestorePart(byte[] part, int number, Action<int> onPart)
    {
        Assert.Equal(PartOf(number), part);
        onPart(number);
    }

    private static byte[] PartOf(int number)
    {
        var part = new byte[PartBytes];
        new Random(number).NextBytes(part);
        return part;
    }
}
