namespace Akka.Smr.Protocol;

/// <summary>Marks the messages that the plugin sends or stores. They are bound to the plugin's serializer.</summary>
internal interface ISmrMessage;
