using System.Net;
using System.Text;
using Akka.Actor;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Hashes;

/// <summary>
/// Presents the objects of libraries by the content that they have in every process. A <see cref="FullFingerprint"/> hashes the results, so
/// they must never change.
/// </summary>
internal static class LibraryContent
{
    /// <summary>Returns the text of a handle, or null. A path has no address, because the actor's own node omits it.</summary>
    public static string? OfHandle(object handle) => handle switch
    {
        IActorRef actor => OfHandle(actor.Path),
        ActorPath path => path.ToStringWithoutAddress().Split('#')[0],

        // Earlier payload formats read the root as an anchor back as dead letters.
        ActorSelection { Anchor: var anchor } selection =>
            $"{(anchor is null or DeadLetterActorRef ? "" : OfHandle(anchor)!.TrimEnd('/'))}{selection.PathString}".TrimEnd('/'),
        Address address => address.ToString(),
        Type type => KnownTypes.NameOf(type),
        Encoding encoding => encoding.WebName,
        _ => null,
    };

    /// <summary>Returns the text of a collection's comparer. Classes are not told apart, because a deployment may rename them.</summary>
    public static string OfComparer(object? comparer) => comparer is null || StringComparer.Ordinal.Equals(comparer) ? ""
        : StringComparer.OrdinalIgnoreCase.Equals(comparer) ? nameof(StringComparer.OrdinalIgnoreCase)
        : comparer is StringComparer text && StringComparer.IsWellKnownCultureAwareComparer(text, out var culture, out var options)
            ? $"{culture.Name}:{options}"
            : "custom";

    /// <summary>Describes how a type is stored. Its converter and members may change with the library.</summary>
    public static string Describe(Type type, JsonSerializer json)
    {
        var contract = json.ContractResolver.ResolveContract(type);
        var members = (contract as JsonObjectContract)?.Properties.Where(static one => !one.Ignored) ?? [];
        return $"{type.Name}:{contract.Converter?.GetType().Name}({string.Join(",", members)})";
    }

    /// <summary>Returns a value's JSON or, for an object without equality, the members that are read back.</summary>
    public static object? StoredForm(object value, TypeModel model, JsonSerializer json)
    {
        // Without a converter one of its getters throws, which is slow.
        if (value is IPAddress && json.ContractResolver.ResolveContract(model.Type).Converter is null)
            return null;
        try
        {
            if (model.Kind == TypeKind.LibraryValue
                || json.ContractResolver.ResolveContract(model.Type) is not JsonObjectContract { Converter: null } contract)
                return JToken.FromObject(value, json);
            return contract.Properties
                .Where(one => one is { Ignored: false, Readable: true }
                    && (one.Writable || contract.CreatorParameters.GetClosestMatchProperty(one.PropertyName!) is not null))
                .Select(one => KeyValuePair.Create(one.PropertyName, one.ValueProvider!.GetValue(value))).ToList();
        }
        catch (JsonException)
        {
            // Only a converter on the member can store this value.
            return null;
        }
    }
}
