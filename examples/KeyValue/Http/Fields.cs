using System.Text.Json;

namespace KeyValue.Http;

/// <summary>Reads the fields of a JSON object and validates their types.</summary>
internal readonly struct Fields
{
    private readonly JsonElement _object;

    public Fields(JsonElement element)
    {
        if (element.ValueKind != JsonValueKind.Object)
            throw new BadRequestException("the body must be a JSON object");
        _object = element;
    }

    public string Required(string name) => Optional(name) ?? throw new BadRequestException($"{name} is missing");

    /// <summary>Returns a string field, or null if it is null or missing. A number is returned as its JSON text.</summary>
    public string? Optional(string name)
    {
        if (!_object.TryGetProperty(name, out var value))
            return null;
        try
        {
            return value.ValueKind switch
            {
                JsonValueKind.Null => null,
                JsonValueKind.String => value.GetString(),
                JsonValueKind.Number => value.GetRawText(),
                _ => throw new BadRequestException($"{name} must be a string"),
            };
        }
        catch (InvalidOperationException)
        {
            // The string contains an unpaired surrogate.
            throw new BadRequestException($"{name} is not valid Unicode");
        }
    }

    /// <summary>Returns an integer field, or null if it is null or missing.</summary>
    public long? Number(string name)
    {
        if (!_object.TryGetProperty(name, out var value) || value.ValueKind == JsonValueKind.Null)
            return null;
        return value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var number)
            ? number
            : throw new BadRequestException($"{name} must be an integer");
    }

    /// <summary>Returns a Boolean field, or false if it is null or missing.</summary>
    public bool Flag(string name)
    {
        if (!_object.TryGetProperty(name, out var value))
            return false;
        return value.ValueKind switch
        {
            JsonValueKind.True => true,
            JsonValueKind.False or JsonValueKind.Null => false,
            _ => throw new BadRequestException($"{name} must be true or false"),
        };
    }
}
