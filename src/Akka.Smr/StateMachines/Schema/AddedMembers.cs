using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>Judges a member that a type has gained, and that its stored JSON therefore lacks.</summary>
internal static class AddedMembers
{
    /// <summary>Completes the sentence "The type has the new ...", and adds the remedy. Returns null if the member is harmless.</summary>
    public static string? HarmOf(JsonObjectContract contract, JsonProperty member)
    {
        var name = member.PropertyName;
        if ((member.IsRequiredSpecified ? member.Required : contract.ItemRequired) is Required.Always or Required.AllowNull)
            return $"required member {name}, which stored data lacks. Make it optional.";
        if (IsWronglyUnset(contract, member))
        {
            return $"member {name}, which stored data lacks, so it would be read as null or uninitialized. Give it a default or an "
                + "initializer, or make it nullable.";
        }

        return Array.Find(NamedInstances.Of(contract.CreatedType), one => Fills(one.Value, contract, member)) is { } instance
            ? $"member {name}, which {instance.Names[^1]} fills, so that instance differs from its stored data and on older nodes. "
                + "Compute the member from the stored ones, in a property without a setter."
            : null;
    }

    private static bool Fills(object instance, JsonObjectContract contract, JsonProperty member)
    {
        try
        {
            var read = new Reconstruction(contract).CopyOf(instance, missing: member);
            return StateComparison.Find(member.ValueProvider!.GetValue(instance), member.ValueProvider.GetValue(read)) is not null;
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            // No reader can create the instance from the earlier members.
            return true;
        }
    }

    private static bool IsWronglyUnset(JsonObjectContract contract, JsonProperty member)
    {
        var (nullability, type) = (new NullabilityInfoContext(), contract.CreatedType);
        var isArray = KnownTypes.DefinitionOf(member.PropertyType!) == typeof(ImmutableArray<>);
        if (member.PropertyType!.IsValueType && !isArray)
            return false;
        if (contract.CreatorParameters.GetClosestMatchProperty(member.PropertyName!) is not null)
        {
            return type.GetConstructors().SelectMany(static constructor => constructor.GetParameters()).Any(parameter =>
                string.Equals(parameter.Name, member.UnderlyingName, StringComparison.OrdinalIgnoreCase) && !parameter.HasDefaultValue
                && nullability.Create(parameter).WriteState == NullabilityState.NotNull);
        }

        return type.GetProperties().Any(property => property.Name == member.UnderlyingName
            && property.IsDefined(typeof(RequiredMemberAttribute)) && nullability.Create(property).WriteState == NullabilityState.NotNull);
    }
}
