using System.Reflection;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>
/// Stores the message of an exception that is not <c>[Serializable]</c>. Its constructor would otherwise compose another message from
/// the arguments that a reader has. Earlier versions skip it as they skip comparers, so the <see cref="ComparerScope"/> applies.
/// </summary>
internal sealed class ExceptionMessage : IValueProvider
{
    // Earlier versions ignore a member whose name starts with a dollar sign.
    private const string Name = "$message";

    // There is no setter. If a runtime lacks the field, the loss check reports the changed message.
    private static readonly FieldInfo? Field = typeof(Exception).GetField("_message", BindingFlags.Instance | BindingFlags.NonPublic);

    /// <summary>Adds the member to the contract of an exception.</summary>
    public static void Apply(JsonObjectContract contract, bool isCompared)
    {
        if (Field is null || !contract.UnderlyingType.IsAssignableTo(typeof(Exception)))
            return;
        contract.Properties.Add(new JsonProperty
        {
            PropertyName = Name,
            UnderlyingName = Name,
            DeclaringType = typeof(Exception),
            PropertyType = typeof(string),
            ValueProvider = new ExceptionMessage(),
            AttributeProvider = new ReflectionAttributeProvider(Field),
            Readable = true,
            Writable = true,
            Required = Newtonsoft.Json.Required.Default,
            ShouldSerialize = _ =>
            {
                if (ComparerScope.Omits)
                    return false;

                // Replicas do not compare it: it may be localized, or come from a state that an earlier version has stored.
                if (isCompared)
                    PayloadWriter.UnsetMember = Name;
                return true;
            },
        });
    }

    public object? GetValue(object target) => Field!.GetValue(target);

    public void SetValue(object target, object? value)
    {
        if (!ComparerScope.Ignores)
            Field!.SetValue(target, value);
    }
}
