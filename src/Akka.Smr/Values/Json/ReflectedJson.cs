using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Smr.Runtime;

namespace Akka.Smr.Values.Json;

/// <summary>
/// The default options of System.Text.Json, for any program. .NET's own have no resolver in a program that is trimmed or file-based.
/// </summary>
/// <remarks>
/// Generated metadata would not do for stored formats: it sets an absent <c>init</c> property to null or zero instead of keeping its
/// initial value, and the messages of earlier versions lack such properties.
/// </remarks>
[ExtensionApi]
internal static class ReflectedJson
{
    public static JsonSerializerOptions Options { get; } = Create();

    private static JsonSerializerOptions Create()
    {
        var options = new JsonSerializerOptions { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };
        options.MakeReadOnly();
        return options;
    }
}
