using System.Reflection;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>
/// Lists the names of a type's <see cref="DroppedMemberAttribute"/>s in its messages. To code that still has such a member, a message that
/// lacks it and has a new one would otherwise look like an undeclared rename. Earlier versions skip the list.
/// </summary>
internal static class DroppedMembers
{
    private const string ListName = "$dropped";

    /// <summary>Returns the names that a type declares as dropped.</summary>
    public static IEnumerable<string> Of(Type type) =>
        type.GetCustomAttributes<DroppedMemberAttribute>(inherit: true).Select(static attribute => attribute.Name ?? "");

    /// <summary>Makes a contract write the list after the members, if the rules have <see cref="PayloadRules.ListsDropped"/>.</summary>
    public static void List(JsonObjectContract contract)
    {
        // A type with [JsonExtensionData] would keep the list as content, and one that refuses unknown members would refuse it.
        if (contract is not { ExtensionDataGetter: null, MissingMemberHandling: not MissingMemberHandling.Error }
            || Of(Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType).Order(StringComparer.Ordinal).ToArray()
                is not [_, ..] names)
        {
            return;
        }

        KeyValuePair<object, object>[] list = [new(ListName, new JArray(names))];
        contract.ExtensionDataGetter = _ => PayloadSession.Rules.ListsDropped ? list : null;
    }

    /// <summary>Returns the names for which a stored member accounts: those in the list, or its own.</summary>
    public static IEnumerable<string> NamesIn(JProperty stored) => stored is { Name: ListName, Value: JArray names }
        ? names.OfType<JValue>().Select(static name => name.Value).OfType<string>()
        : [stored.Name];
}
