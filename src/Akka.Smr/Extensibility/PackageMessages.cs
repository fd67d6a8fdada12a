using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Runtime;
using Google.Protobuf;

namespace Akka.Smr.Extensibility;

/// <summary>Binds and parses the protobuf messages of a package, for its serializer. The manifest is the message's name.</summary>
/// <param name="package">The word for the package in errors and in the name of its serializer, such as "journal".</param>
/// <param name="types">The generated classes of the messages.</param>
[ExtensionApi]
internal sealed class PackageMessages(string package, IReadOnlyList<Type> types)
{
    private readonly FrozenDictionary<string, MessageParser> _parsers = types.ToFrozenDictionary(
        static type => type.Name, static type => (MessageParser)type.GetProperty("Parser")!.GetValue(null)!, StringComparer.Ordinal);

    /// <summary>Returns the top-level messages that have the assembly and the namespace of <typeparamref name="T"/>.</summary>
    public static Type[] InNamespaceOf<T>() =>
    [
        .. typeof(T).Assembly.GetTypes()
            .Where(static type => type.Namespace == typeof(T).Namespace && !type.IsNested && type.IsAssignableTo(typeof(IMessage))),
    ];

    /// <summary>Returns the manifest of a message.</summary>
    public static string ManifestOf(IMessage message) => message.GetType().Name;

    /// <summary>Binds each message by its concrete type, because Akka.Remote has a serializer for all protobuf messages.</summary>
    public Config BindTo<TSerializer>()
        where TSerializer : Serializer => ConfigurationFactory.ParseString($$"""
        akka.actor {
          serializers.smr-{{package}} = "{{NameOf(typeof(TSerializer))}}"
          serialization-bindings {
            {{string.Join("\n    ", types.Select(type => $"\"{NameOf(type)}\" = smr-{package}"))}}
          }
        }
        """);

    /// <summary>Parses a message. Throws <see cref="SerializationException"/> if the manifest or the bytes are invalid.</summary>
    public IMessage Parse(byte[] bytes, string manifest)
    {
        var parser = _parsers.GetValueOrDefault(manifest) ?? throw new SerializationException(
            $"Unknown manifest '{manifest}' for a {package} message: a newer version may have written it.");
        try
        {
            return parser.ParseFrom(bytes.AsSpan());
        }
        catch (InvalidProtocolBufferException failure)
        {
            throw new SerializationException($"Cannot parse the {package} message with manifest '{manifest}': {failure.Message}", failure);
        }
    }

    private static string NameOf(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";
}
