namespace Akka.Smr.Values.Marks;

/// <summary>Finds the properties of a <see cref="RequestMark"/> that one read of its request skips, in any of its payloads.</summary>
internal sealed class MarkedRead(RequestMark mark)
{
    // Hostile messages can have any number of members, with names of any length.
    private const int MaxSkipped = 1024;
    private const int MaxNameCharacters = 200;

    private OrderedDictionary<string, Type>? _skipped;
    private OrderedDictionary<ulong, string>? _losses;

    /// <summary>Receives the value of each JSON payload.</summary>
    public Action<object>? OnValue { get; init; }

    /// <summary>Describes the first filled property that was skipped; null if the request was understood whole.</summary>
    public string? Loss => _losses?.GetAt(0).Value;

    /// <summary>Describes the loss of one of the mark's properties; null if it was read.</summary>
    public string? LossOf(ulong property) => _losses?.GetValueOrDefault(property);

    /// <summary>Records a member of the current payload that its type neither has nor declares as dropped.</summary>
    public void OnSkipped(Type owner, string name)
    {
        _skipped ??= new(StringComparer.Ordinal);
        if (_skipped.Count < MaxSkipped)
            _skipped.TryAdd(name, owner);
    }

    /// <summary>Judges the skipped members once their payload is read.</summary>
    public void OnRead(Akka.Serialization.Serialization serialization, object? value)
    {
        if (value is not null)
            OnValue?.Invoke(value);
        if (_skipped is null)
            return;

        // Types may have other names here, so only a property's name is compared. But the filled one may be another that has arrived.
        var arrived = FilledProperties.Of(serialization).AllIn(value);
        for (var i = 0; i < mark.Count; i++)
        {
            var property = mark[i];
            if (property != RequestMark.AnyProperty && arrived.Contains(property))
                continue;
            foreach (var (name, owner) in _skipped.Where(skipped => RequestMark.HasName(property, skipped.Key)))
            {
                var shown = name[..Math.Min(name.Length, MaxNameCharacters)];
                (_losses ??= []).TryAdd(property, $"It would lose the value of \"{shown}\", which its {owner.Name} does not have.");
            }
        }

        _skipped = null;
    }
}
