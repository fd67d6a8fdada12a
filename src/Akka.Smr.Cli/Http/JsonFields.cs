using System.Text.Json.Nodes;

namespace Akka.Smr.Cli.Http;

/// <summary>Reads the fields of responses. A missing field has no value, so that nodes of other versions can be shown.</summary>
internal static class JsonFields
{
    public static string? Text(this JsonNode? node, string name) => (string?)node?[name];

    public static long? Number(this JsonNode? node, string name) => (long?)node?[name];

    public static bool Is(this JsonNode? node, string name) => (bool?)node?[name] == true;

    public static List<JsonNode> Items(this JsonNode? node, string name) => [.. node?[name]?.AsArray().OfType<JsonNode>() ?? []];

    public static List<string> Texts(this JsonNode? node, string name) => node.Items(name).ConvertAll(static item => (string)item!);
}
