namespace Akka.Smr.Values.Losses;

/// <summary>A difference between an object and its deserialized copy.</summary>
/// <param name="Description">A sentence that names the type and the member. It contains no values, which may be personal data.</param>
/// <param name="Remedy">The sentences that say how to avoid the loss.</param>
/// <param name="IsPrivate">True if only private fields or comparers differ, so that the difference may be harmless.</param>
internal sealed record StateLoss(string Description, string Remedy, bool IsPrivate)
{
    /// <summary>Identifies the member, independently of the item or path in which it was found.</summary>
    public string Member { get; init; } = "";

    /// <summary>True if a serializer that the application has bound caused the loss, which may then be intended.</summary>
    public bool IsOfBoundSerializer { get; init; }

    /// <summary>True if only the details of exceptions differ. Version 1.1.0 stores those, so they are reported but not refused.</summary>
    public bool IsOfException { get; init; }

    /// <summary>True if a collection has lost its comparer.</summary>
    public bool IsOfComparer { get; init; }

    /// <summary>True if a private field differs that is neither marked nor recognized as a cache.</summary>
    public bool IsOfPrivateField => IsPrivate && !IsOfException && !IsOfComparer;

    /// <summary>True if the private content is certainly no cache: lookups, an order or a public method depend on it.</summary>
    public bool ChangesBehavior { get; init; }

    /// <summary>The description, followed by the remedy.</summary>
    public string Message => $"{Description} {Remedy}";
}
