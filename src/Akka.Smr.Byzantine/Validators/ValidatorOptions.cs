namespace Akka.Smr.Byzantine;

/// <summary>The settings of one validator. What all validators must share is in the genesis.</summary>
public sealed class ValidatorOptions
{
    /// <summary>The group. Required.</summary>
    public Genesis? Genesis { get; set; }

    /// <summary>The folder that was given to <see cref="Validator.CreateKey"/>. Required. Never copy or restore it.</summary>
    public string DataFolder { get; set; } = "";

    /// <summary>The IP address and port to listen on, such as <c>0.0.0.0:7400</c>. Required.</summary>
    public string Listen { get; set; } = "";

    /// <summary>
    /// For fault drills: true lets the validator vote although its data folder was restored or cloned. It may then sign conflicting votes,
    /// so it counts as faulty.
    /// </summary>
    public bool AllowCopies { get; set; }
}
