using System.Runtime.CompilerServices;
using Newtonsoft.Json;

namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>
/// A JSON writer that limits nesting. The serializer is recursive, and a stack overflow ends the process, so the writer also checks the
/// remaining stack, for limits that are higher than the stack allows.
/// </summary>
internal class DepthLimitedWriter(TextWriter text, int maxDepth) : JsonTextWriter(text)
{
    private const int MaxPathCharacters = 100;
    private const int MaxRethrows = 16;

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

    /// <summary>
    /// Writes an object. Json.NET catches and rethrows an exception at every level, and each rethrow takes more stack, so an exception
    /// from a great depth would itself overflow the stack. The deep levels therefore treat it as handled, and it is thrown
    /// again at the end.
    /// </summary>
    /// <param name="serializer">A serializer that is used for this call only.</param>
    /// <param name="value">The object.</param>
    public void Write(JsonSerializer serializer, object value)
    {
        serializer.Error += (_, error) => error.ErrorContext.Handled |= _failure is not null && Top > MaxRethrows;
        try
        {
            serializer.Serialize(this, value);
        }
        catch (Exception) when (_failure is not null)
        {
            // It may be a consequence of the first failure, which is thrown below.
        }

        if (_failure is not null)
            throw _failure;
    }

    private void Check()
    {
        if (Top >= maxDepth)
            _failure ??= TooDeep();
        else if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
            _failure ??= new InsufficientExecutionStackException(
                $"The object is nested more than {Top} levels deep, too deep for the stack.");
        if (_failure is not null)
            throw _failure;
    }

    private JsonSerializationException TooDeep()
    {
        var path = Path.Length > MaxPathCharacters ? $"{Path[..MaxPathCharacters]}..." : Path;
        return new JsonSerializationException(
            $"The object is nested more than {maxDepth} levels deep, at {path}. Use a list instead of a chain of objects, "
            + "or bind a serializer to the type.");
    }
}
