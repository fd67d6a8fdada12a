using System.Runtime.CompilerServices;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Json;

/// <summary>
/// A JSON writer that limits nesting. The serializer is recursive, and a stack overflow ends the process, so the writer also checks the
/// remaining stack, for limits that are higher than the stack allows.
/// </summary>
internal class DepthLimitedWriter(TextWriter text, int maxDepth) : JsonTextWriter(text)
{
    private const int MaxPathCharacters = 100;

    private readonly PayloadSession _session = PayloadSession.Current;
    private Exception? _failure;

    public override void WriteStartObject()
    {
        Check();
        base.WriteStartObject();
    }

    public override void WriteStartArray()
    {
        Check();
        base.WriteStartArray();
    }

    /// <summary>Writes an object.</summary>
    /// <param name="serializer">A serializer that is used for this call only.</param>
    /// <param name="value">The object.</param>
    public void Write(JsonSerializer serializer, object value)
    {
        serializer.Error += DeepFailures.OnError;
        Guard(value, serializer, static (writer, value, serializer) => serializer.Serialize(writer, value));

        // The user's settings may have handled it.
        if (_failure is not null)
            throw _failure;
    }

    /// <summary>Writes an object in a given way, within <see cref="DeepFailures.Guard"/>.</summary>
    public void Guard(object value, JsonSerializer serializer, Action<JsonWriter, object, JsonSerializer> write) =>
        DeepFailures.Guard((Writer: this, value, serializer, write), static call =>
        {
            call.write(call.Writer, call.value, call.serializer);
            return true;
        });

    private void Check()
    {
        if (Top >= maxDepth)
            _failure ??= TooDeep();
        else if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            _failure ??= new InsufficientExecutionStackException(
                $"The object is nested more than {Top} levels deep, too deep for the stack.");
        if ((_failure ?? _session.DeferredFailure) is { } failure)
            throw failure;
    }

    private JsonSerializationException TooDeep()
    {
        var path = Path.Length > MaxPathCharacters ? $"{Path[..MaxPathCharacters]}..." : Path;
        return new JsonSerializationException(
            $"The object is nested more than {maxDepth} levels deep, at {path}. Use a list instead of a chain of objects, "
            + "or bind a serializer to the type.");
    }
}
