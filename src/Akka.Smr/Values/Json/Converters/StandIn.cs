using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>
/// One member that is stored instead of a value's own members, because those would not restore it. Unlike a converter, it also applies
/// where the JSON names the value's type, and the values that it does not apply to keep their bytes.
/// </summary>
/// <param name="name">The member's name, which starts with a dollar sign.</param>
/// <param name="type">The member's type.</param>
/// <param name="appliesTo">Returns true for a value that needs the member.</param>
/// <param name="contentOf">Returns the member's content for such a value.</param>
internal sealed class StandIn(string name, Type type, Predicate<object> appliesTo, Func<object, object> contentOf) : IValueProvider
{
    /// <summary>Fills an empty value from the content. If it is null, a <see cref="Reconstruction"/> must read the member.</summary>
    public Action<object, object>? Fill { get; init; }

    /// <summary>False if requests that differ only in this content are the same request.</summary>
    public bool IdentifiesRequest { get; init; } = true;

    /// <summary>True if no value of the type is stored by its own members.</summary>
    public bool ReplacesAllMembers { get; init; }

    /// <summary>The instances whose names are the content; empty for any other content.</summary>
    public IReadOnlyList<NamedInstance> Instances { get; init; } = [];

    /// <summary>
    /// Returns true for a value whose own members are written too, because they restore an equal copy. Version 1.2.0 skips the stand-in and
    /// reads that copy, so the JSON needs no mark.
    /// </summary>
    public Predicate<object> KeepsMembers { get; init; } = static _ => false;

    /// <summary>Returns the stand-in of a contract, or null.</summary>
    public static StandIn? Of(JsonContract? contract) =>
        (contract as JsonObjectContract)?.Properties.LastOrDefault()?.ValueProvider as StandIn;

    /// <summary>Returns the content that stands for a value in the fingerprint of a request; null if its members do.</summary>
    public object? IdentityOf(object value) => IdentifiesRequest && appliesTo(value) ? contentOf(value) : null;

    /// <summary>Adds the member to a contract, and returns it.</summary>
    /// <param name="contract">The contract.</param>
    /// <param name="reads">True if the contract only reads. Its other members then stay those that the data is expected to have.</param>
    public JsonProperty AddTo(JsonObjectContract contract, bool reads)
    {
        foreach (var member in contract.Properties.Where(_ => !reads))
        {
            var condition = member.ShouldSerialize;
            member.ShouldSerialize = owner => (!appliesTo(owner) || KeepsMembers(owner)) && condition?.Invoke(owner) != false;
        }

        var property = new JsonProperty
        {
            PropertyName = name,
            UnderlyingName = name,
            DeclaringType = contract.UnderlyingType,
            PropertyType = type,
            ValueProvider = this,
            Readable = !reads,
            Writable = Fill is not null,
            Required = Newtonsoft.Json.Required.Default,
            ShouldSerialize = appliesTo,
        };
        contract.Properties.Add(property);
        return property;
    }

    public object GetValue(object target)
    {
        PayloadSession.Current.HasStandIn |= !KeepsMembers(target);
        return contentOf(target);
    }

    public void SetValue(object target, object? value)
    {
        if (value is not null)
            Fill!(target, value);
    }
}
