using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>
/// Refuses a message whose union holds a value that is none of its cases here. The reader sets the union's field, which takes any object,
/// and a handler's exhaustive switch would then throw only on the members with older code.
/// </summary>
internal static class UnknownCases
{
    public static void Detect(JsonObjectContract contract)
    {
        var type = Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;
        if (UnionType.Of(type) is not { Cases: not [] } union)
            return;
        contract.OnDeserializedCallbacks.Add((read, _) =>
        {
            if (PayloadSession.Rules.RequiresUnionCases && union.ValueOf(read)?.GetType() is { } held && !union.Holds(held))
                throw new JsonSerializationException($"The union {type} has no case {held} here. Deploy the code that adds it.");
        });
    }
}
