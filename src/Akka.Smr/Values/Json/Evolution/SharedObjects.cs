using Akka.Smr.Protocol.Serialization.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>
/// The objects of one payload by their reference ids, while <see cref="ChangedTypes"/> reads it. Json.NET's own table refuses two ids for
/// one object, but all empty lists become the same empty immutable list.
/// </summary>
internal sealed class SharedObjects : IReferenceResolver
{
    // Null for a collection that is created after its items.
    private readonly Dictionary<string, object?> _objects = new(StringComparer.Ordinal);

    /// <summary>Announces a collection that does not exist until its items are read.</summary>
    public void Reserve(string reference) => _objects[reference] = null;

    public void AddReference(object context, string reference, object value) => _objects[reference] = value;

    // An unknown id belongs to a skipped member, which UnknownMembers reports.
    public object ResolveReference(object context, string reference) => _objects.TryGetValue(reference, out var value) && value is null
        ? throw new UnknownMemberException(
            $"\"{PayloadReader.Current?.MemberPath}\" refers to the collection that contains it, so the type of that collection cannot "
            + $"change. {UnknownMembers.ConversionRemedy}")
        : value!;

    public string GetReference(object context, object value) => throw new NotSupportedException();

    public bool IsReferenced(object context, object value) => throw new NotSupportedException();
}
