using System.Reflection;
using Akka.Actor;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// Stores what an exception that is not <c>[Serializable]</c> inherits in private fields: its message, its stack trace, and the simple
/// values of .NET's base classes. Earlier versions skip members whose names start with a dollar sign, as they skip comparers, so the
/// <see cref="PayloadRules"/> of comparers apply.
/// </summary>
internal static class ExceptionFields
{
    public const string StackTraceName = "$stackTrace";

    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Adds the members to the contract of an exception.</summary>
    public static void Apply(JsonObjectContract contract, bool isCompared, ActorSystem system)
    {
        var type = contract.UnderlyingType;
        if (!type.IsAssignableTo(typeof(Exception)))
            return;

        // If a runtime lacks the field, the loss check reports the changed message.
        if (typeof(Exception).GetField("_message", Private) is { } message)
            Add("$message", message, message.GetValue, static _ => true);
        if (typeof(Exception).GetField("_stackTraceString", Private) is { } trace
            && type.GetMethod($"get_{nameof(Exception.StackTrace)}", Type.EmptyTypes)?.DeclaringType == typeof(Exception))
            Add(StackTraceName, trace, static one => ((Exception)one).StackTrace, one => StoresStackTrace((Exception)one, system));
        for (var level = type; level != typeof(Exception); level = level.BaseType!)
        {
            foreach (var field in level.GetFields(Private).Where(IsSimpleFieldOfDotNet).OrderBy(static one => one.MetadataToken))
                Add($"${level.Name}.{field.Name}", field, field.GetValue, static _ => true);
        }

        void Add(string name, FieldInfo field, Func<object, object?> get, Predicate<object> isStored) => contract.Properties.Add(new()
        {
            PropertyName = name,
            UnderlyingName = name,
            DeclaringType = field.DeclaringType,
            PropertyType = field.FieldType,
            ValueProvider = new Access(field, get),
            AttributeProvider = new ReflectionAttributeProvider(field),
            Readable = true,
            Writable = true,
            Required = Newtonsoft.Json.Required.Default,
            ShouldSerialize = exception =>
            {
                if (PayloadSession.Rules.OmitsComparers || !isStored(exception))
                    return false;

                // Replicas do not compare it: it may be localized, or come from a state that an earlier version has stored.
                if (isCompared)
                    PayloadSession.Current.UnsetMember = name;
                return true;
            },
        });
    }

    // The backing field of an auto-property is stored as that property.
    private static bool IsSimpleFieldOfDotNet(FieldInfo field) =>
        field.Module.Name.StartsWith("System.", StringComparison.Ordinal) && !field.Name.StartsWith('<')
        && Type.GetTypeCode(Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType) != TypeCode.Object;

    // The frames depend on the caller and the JIT compiler. They would change the digests of rows and the sizes of recorded replies.
    private static bool StoresStackTrace(Exception exception, ActorSystem system)
    {
        if (exception.StackTrace is null)
            return false;
        if (PayloadSession.Rules is { IsCompared: false, OmitsStackTraces: false })
            return true;
        UserJson.Of(system.Serialization).UnknownMembers.WarnOnce(
            exception.GetType(), StackTraceName,
            $"{exception.GetType()} is serialized without its stack trace, because table rows and the results of an actor's commands "
            + "must be the same on every replica. Log the exception where it is caught.");
        return false;
    }

    private sealed class Access(FieldInfo field, Func<object, object?> get) : IValueProvider
    {
        public object? GetValue(object target) => get(target);

        public void SetValue(object target, object? value)
        {
            if (!PayloadSession.Rules.IgnoresComparers)
                field.SetValue(target, value);
        }
    }
}
