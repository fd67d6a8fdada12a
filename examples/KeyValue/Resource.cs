namespace KeyValue;

/// <summary>Reads the program's embedded resources.</summary>
internal static class Resource
{
    /// <summary>Returns the text of a resource.</summary>
    public static string Text(string name)
    {
        using var stream = typeof(Resource).Assembly.GetManifestResourceStream("KeyValue." + name)
            ?? throw new InvalidOperationException($"The embedded resource {name} is missing.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
