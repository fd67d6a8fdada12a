using Akka.Actor;
using Akka.Smr.Calls;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Fails a command whose <see cref="AggregateCall"/> could never be answered. Once logged, a call cannot be withdrawn.</summary>
internal sealed class AggregateCallCheck(ShardOptions options, ActorSystem system)
{
    // The request adds a key and a session to the effect's bytes, and the answer adds its outcome.
    private const int SpareBytes = 256;

    /// <summary>Checks the calls of a turn, once their effects are in the change.</summary>
    public void Verify(RecordingTurn turn, AggregateChange change)
    {
        for (var i = 0; i < turn.Effects?.Count; i++)
        {
            if (turn.Effects[i].Message is AggregateCall call)
                Verify(call, change.Effects[i].Length);
        }
    }

    private void Verify(AggregateCall call, int bytes)
    {
        var ofTarget = options.MaxCommandBytes(system, call.Region);
        if (ofTarget is null && call.Region != options.Region)
        {
            throw new InvalidOperationException(
                $"Cannot execute {call.Command.GetType().Name} in the region \"{call.Region}\", which was not started on this node. "
                + $"Start it, or its proxy, on every node of the region \"{options.Region}\".");
        }

        // A shard may decide before its own region has finished starting.
        var limit = Math.Min(ofTarget ?? int.MaxValue, options.MaxCommandBytes(system, options.Region) ?? int.MaxValue) - SpareBytes;
        if (bytes > limit)
        {
            throw new InvalidOperationException(
                $"Cannot execute {call.Command.GetType().Name}: with its metadata it has {bytes} bytes, but the limit is {limit}. Send "
                + $"less data, or raise max-command-bytes in the regions \"{options.Region}\" and \"{call.Region}\".");
        }
    }
}
