using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>Evaluates transaction conditions with etcd's semantics.</summary>
internal static class Conditions
{
    private static readonly KeyValue Missing = new();

    /// <summary>Returns true if all conditions hold. A condition on a span holds if it holds for every key in the span.</summary>
    public static bool Hold(KeyTree keys, IEnumerable<Compare> conditions)
    {
        foreach (var condition in conditions)
        {
            if (!Holds(keys, condition))
                return false;
        }

        return true;
    }

    private static bool Holds(KeyTree keys, Compare condition)
    {
        var bounds = KeyBounds.Of(condition.Key, condition.RangeEnd);
        if (bounds.IsOne)
            return keys.Find(bounds.From) is { } entry ? Holds(entry, condition) : HoldsWithoutKey(condition);

        var isAny = false;
        foreach (var entry in keys.In(bounds))
        {
            if (!Holds(entry, condition))
                return false;
            isAny = true;
        }

        return isAny || HoldsWithoutKey(condition);
    }

    // A missing key has no value, not even an empty one. Its numeric fields are 0.
    private static bool HoldsWithoutKey(Compare condition) =>
        condition.Target != Compare.Types.CompareTarget.Value && Holds(Missing, condition);

    // If the operand in the message does not match the compare target, it counts as 0.
    private static bool Holds(KeyValue entry, Compare condition)
    {
        var order = condition.Target switch
        {
            Compare.Types.CompareTarget.Value => KeyBounds.Compare(entry.Value, condition.HasValue ? condition.Value : ByteString.Empty),
            Compare.Types.CompareTarget.Version => entry.Version.CompareTo(condition.HasVersion ? condition.Version : 0),
            Compare.Types.CompareTarget.Create =>
                entry.CreateRevision.CompareTo(condition.HasCreateRevision ? condition.CreateRevision : 0),
            Compare.Types.CompareTarget.Mod => entry.ModRevision.CompareTo(condition.HasModRevision ? condition.ModRevision : 0),
            _ => entry.Lease.CompareTo(condition.HasLease ? condition.Lease : 0),
        };
        return condition.Result switch
        {
            Compare.Types.CompareResult.Equal => order == 0,
            Compare.Types.CompareResult.NotEqual => order != 0,
            Compare.Types.CompareResult.Greater => order > 0,
            _ => order < 0,
        };
    }
}
